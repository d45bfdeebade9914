"""An exception from a signal handler reaches the program, and leaves nothing in the cluster."""

import contextlib
import errno
import gc
import inspect
import itertools
import os
import signal
import socket
import sys
import threading
import traceback
import warnings
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import lockstep
from support import BOUND, TTL, LeasesTestCase, TestCase, acquires, send, wait_until

# With 1, the tests interrupt each call at every place.
STEP = int(os.environ.get("LOCKSTEP_TEST_STEP", "47"))
TESTS = os.path.dirname(__file__)
# The events of the profiler, and the number of frames that must belong to the client at each.
DEPTHS = {"c_return": 1, "call": 2, "return": 3}
ERRORS = (KeyboardInterrupt, TimeoutError, SystemExit, RuntimeError)


class Interruption:
    """Raises at the n-th place where Python runs signal handlers: before or after a call."""

    def __init__(self, place, error):
        self.left = place
        self.error = error
        self.stack = None

    def __call__(self, frame, event, argument):
        if event not in DEPTHS:
            return
        # The profiler of newer versions sees the start of a `with`, where no signal handler runs.
        if event == "c_return" and argument.__name__ == "__enter__":
            return
        # No code can react to an exception in the first or last instruction of a public method.
        callers = itertools.islice(traceback.walk_stack(frame), DEPTHS[event])
        is_outermost = any(caller.f_code.co_filename.startswith(TESTS) for caller, _ in callers)
        # The end of a generator looks like a call.
        if not is_outermost and not frame.f_code.co_flags & inspect.CO_GENERATOR:
            self.left -= 1
            if self.left < 0:
                self.stack = "".join(traceback.format_stack(frame))
                raise self.error

    def run(self, call):
        """Returns the result of the call, or None if the exception has reached its caller."""
        try:
            # Python ignores an exception in the finalizer of an earlier call's garbage.
            gc.disable()
            sys.setprofile(self)
            result = call()
        except BaseException as error:
            if error is not self.error:
                raise
            return None
        finally:
            sys.setprofile(None)
            gc.enable()
        if self.stack:
            raise AssertionError(f"the client swallowed {self.error!r} at\n{self.stack}")
        return result


class ReturnInterruption(Interruption):
    """Raises when a grant returns from the function at this depth below the test."""

    def __init__(self, depth):
        super().__init__(0, KeyboardInterrupt())
        self.depth = depth

    def __call__(self, frame, event, argument):
        if event == "return" and isinstance(argument, lockstep.Grant | lockstep.Lease):
            files = [caller.f_code.co_filename for caller, _ in traceback.walk_stack(frame)]
            if files.index(__file__) == self.depth:
                super().__call__(frame, event, argument)


class InterruptsTest(LeasesTestCase):
    def interruptions(self):
        """Yields later and later interruptions, until one comes after the end of the call."""
        # The garbage collector closes the connection that an interrupted call has just taken.
        warnings.simplefilter("ignore", ResourceWarning)
        for place in itertools.count(0, STEP):
            interruption = Interruption(place, ERRORS[place % len(ERRORS)]())
            yield f"{self.name}-{place}", interruption
            if not interruption.stack:
                self.assertGreater(place, 0)
                return

    def test_interrupted_acquire_leaves_nothing(self):
        for kind in ("lock", "once", "lease"):
            for name, interruption in self.interruptions():
                if held := interruption.run(acquires(self.ls, name)[kind]):
                    held.release()
        wait_until(lambda: not self.leases())

    def test_acquire_that_is_interrupted_at_its_very_end_leaves_nothing(self):
        for depth in range(3, 7):
            name = f"{self.name}-{depth}"
            for call in acquires(self.ls, name).values():
                if held := ReturnInterruption(depth).run(call):
                    held.release()
            election = self.ls.election(f"{name}-run", ttl=TTL)
            ReturnInterruption(depth).run(partial(election.run, lambda _: None))
        wait_until(lambda: not self.leases())

    def test_interrupted_wait_leaves_nothing(self):
        def wait():
            with contextlib.suppress(lockstep.BusyError):
                self.ls.lock(self.name, wait=0.001, ttl=TTL)

        with self.ls.lock(self.name, ttl=TTL) as grant:
            for _, interruption in self.interruptions():
                interruption.run(wait)
            wait_until(lambda: self.leases() == {grant.lease_id})

    def test_interrupted_cycle_on_an_idle_lease_leaves_nothing(self):
        def cycle():
            self.ls.lock(self.name, wait=TTL, ttl=TTL).release()

        with ThreadPoolExecutor(1) as thread:
            for _, interruption in self.interruptions():
                # This wait leaves an idle lease.
                with self.ls.lock(f"{self.name}-busy", ttl=TTL):
                    wait = thread.submit(self.ls.lock, f"{self.name}-busy", wait=TTL, ttl=TTL)
                    wait_until(lambda: send("GET", f"/v1/locks/{self.name}-busy")["queue"])
                wait.result(BOUND).release()
                interruption.run(cycle)
        self.jumped += BOUND
        wait_until(lambda: not self.leases())

    def test_interrupted_mutex_or_registration_leaves_nothing(self):
        for name, interruption in self.interruptions():
            mutex = self.ls.mutex(name, ttl=TTL)
            if interruption.run(mutex.__enter__):
                mutex.release()
            self.assertRaises(RuntimeError, mutex.release)
        for name, interruption in self.interruptions():
            mutex = self.ls.mutex(name, ttl=TTL)
            mutex.acquire()
            interruption.run(mutex.release)
        for name, interruption in self.interruptions():
            if registration := interruption.run(partial(self.ls.register, name, "", ttl=TTL)):
                registration.close()
        self.jumped += BOUND
        wait_until(lambda: not self.leases())

    def test_interrupted_worker_ends_its_tasks_before_run_raises_and_leaves_nothing(self):
        running = set()

        def task(shard):
            running.add(shard)
            shard.stop.wait()
            running.remove(shard)

        # The calling thread only starts the worker and waits, so few places exist.
        for place in [*range(60), *range(60, 120, 17)]:
            group = self.ls.shards(self.name, 2, ttl=TTL)
            Interruption(place, ERRORS[place % len(ERRORS)]()).run(partial(group.run, task))
            self.assertEqual(set(), running)
        wait_until(lambda: not self.leases())

    def test_interrupted_release_is_finished(self):
        for kind in ("lock", "lease"):
            for name, interruption in self.interruptions():
                interruption.run(acquires(self.ls, name)[kind]().release)
        wait_until(lambda: not self.leases())

    def test_interrupted_end_of_a_block_is_finished(self):
        for kind in ("lock", "once"):
            for name, interruption in self.interruptions():
                held = acquires(self.ls, name)[kind]()
                interruption.run(partial(held.__exit__, None, None, None))
        wait_until(lambda: not self.leases())


class SignalsTest(TestCase):
    """Sends a real signal while the main thread waits for a node."""

    def interrupt(self, error, scheme, response, call):
        def handler(*_):
            raise error

        def serve():
            with server.accept()[0] as connection:
                connection.recv(65_536)
                connection.sendall(response)
                wait_until(lambda: is_ready.is_set() and _is_waiting())
                signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
                finished.wait(BOUND)
                ls.close()

        self.addCleanup(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, handler))
        is_ready, finished = threading.Event(), threading.Event()
        with socket.create_server(("127.0.0.1", 0)) as server:
            ls = self.connect(f"{scheme}://127.0.0.1:{server.getsockname()[1]}", timeout=BOUND)
            threading.Thread(target=serve, daemon=True).start()
            with self.assertRaises(BaseException) as raised:
                call(ls, is_ready.set)
            finished.set()
        self.assertIs(error, raised.exception)

    def test_exception_that_looks_like_a_network_error_reaches_the_program(self):
        def get(ls, ready):
            ready()
            ls.kv.get("a")

        def watch(ls, ready):
            with ls.watch("a", initial=True) as events:
                ready()
                next(events)

        stream = b"HTTP/1.1 200 OK\r\nLockstep-Node: n1\r\nTransfer-Encoding: chunked\r\n\r\n"
        errors = [TimeoutError(errno.ETIME, "alarm"), InterruptedError(errno.EINTR, "stop")]
        for error in [*errors, ConnectionResetError(), ValueError()]:
            with self.subTest(repr(error)):
                self.interrupt(error, "http", b"", get)
                self.interrupt(error, "http", stream, watch)
        self.interrupt(errors[0], "https", b"", get)


def _is_waiting():
    """Returns whether the main thread waits for a socket."""
    return sys._current_frames()[threading.main_thread().ident].f_code.co_name == "_is_ready"
