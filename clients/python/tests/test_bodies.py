"""A guarded function runs under its grant, or not at all."""

import contextlib
import functools
import os
import threading
from concurrent.futures import Future
from unittest import mock

from support import BOUND, TTL, LeasesTestCase, send, wait_until


def lazy_calls(ran):
    """Returns plain functions whose calls only create a body, as behind a decorator."""

    async def coroutine():
        ran.append("coroutine")

    def generator():
        yield ran.append("generator")

    async def async_generator():
        yield ran.append("asynchronous generator")

    return {
        "coroutine": lambda *_: coroutine(),
        "generator": lambda *_: generator(),
        "asynchronous generator": lambda *_: async_generator(),
        "context manager": lambda *_: contextlib.contextmanager(generator)(),
        "expression over a generator": lambda *_: (item for item in generator()),
    }


class Awaitable:
    def __await__(self):
        yield


class BodiesTest(LeasesTestCase):
    def test_body_that_would_run_later_is_refused(self):
        ran = []
        for kind, call in {**lazy_calls(ran), "awaitable": lambda *_: Awaitable()}.items():
            with self.subTest(kind):
                if kind != "awaitable":
                    self.assertRaises(TypeError, self.ls.mutex(self.name, ttl=TTL)(call))
                self.assertRaises(TypeError, self.ls.election(self.name, ttl=TTL).run, call)
                self.assertRaises(TypeError, self.ls.shards(self.name, 1, ttl=TTL).run, call)
        self.assertEqual([], ran)
        wait_until(lambda: not self.leases())

    def test_refused_body_is_closed(self):
        frames = {"coroutine": "cr", "generator": "gi", "asynchronous generator": "ag"}
        for kind, prefix in frames.items():
            body = lazy_calls([])[kind]()
            self.assertRaises(TypeError, self.ls.election(self.name).run, lambda _, b=body: b)
            self.assertIsNone(getattr(body, f"{prefix}_frame"))

    def test_generator_function_behind_a_wrapper_is_refused(self):
        class Rows:
            def __call__(self):
                yield

        manager = contextlib.contextmanager(Rows().__call__)
        for wrapper in (Rows(), manager, functools.partial(manager)):
            self.assertRaises(TypeError, self.ls.mutex(self.name, ttl=TTL)(wrapper))

    def test_lazy_result_of_a_body_that_has_run_passes(self):
        mutex, folder = self.ls.mutex(self.name, ttl=TTL), os.path.dirname(__file__)
        with self.assert_logged("runs after the release.*return a list"):
            self.assertEqual(folder, next(mutex(lambda: os.walk(folder))())[0])
        self.assertIsInstance(mutex(Awaitable)(), Awaitable)

    @mock.patch("lockstep._bodies.SILENT_WAIT", 0)
    def test_endless_future_keeps_the_lock_and_the_log_names_the_way_out(self):
        future = Future()
        call = threading.Thread(target=self.ls.mutex(self.name, ttl=TTL)(lambda: future))
        self.addCleanup(call.join, BOUND)
        self.addCleanup(future.cancel)
        with self.assert_logged("keeps its lock.*with block"):
            call.start()
        self.assertTrue(self.is_held())

    def test_iterator_over_finished_work_passes(self):
        mutex = self.ls.mutex(self.name, ttl=TTL)
        self.assertEqual([2], list(mutex(lambda: (2 * item for item in [1]))()))
        self.assertEqual([1], list(mutex(lambda: iter([1]))()))

    def test_grant_is_held_until_a_future_is_done(self):
        def complete_when_awaited():
            wait_until(lambda: future._condition._waiters)
            future.set_result(self.is_held())

        future = Future()
        threading.Thread(target=complete_when_awaited, daemon=True).start()
        self.assertIs(future, self.ls.mutex(self.name, ttl=TTL)(lambda: future)())
        self.assertTrue(future.result(0))

    def test_cancelled_future_ends_the_call(self):
        future = Future()
        future.cancel()
        guarded = self.ls.mutex(self.name, ttl=TTL)(lambda: future)
        call = threading.Thread(target=guarded, daemon=True)
        call.start()
        call.join(BOUND)
        self.assertFalse(call.is_alive() or self.is_held())

    def test_refused_awaitable_stays_open_unless_it_is_a_coroutine(self):
        connection = Awaitable()
        connection.close = mock.Mock()
        self.assertRaises(TypeError, self.ls.election(self.name).run, lambda _: connection)
        connection.close.assert_not_called()

    def test_interrupt_cancels_the_future(self):
        future = Future()
        with mock.patch.object(future, "exception", side_effect=KeyboardInterrupt):
            self.assertRaises(KeyboardInterrupt, self.ls.mutex(self.name)(lambda: future))
        self.assertTrue(future.cancelled())

    def test_exception_of_a_future_is_that_of_the_leader(self):
        future = Future()
        future.set_exception(KeyError())
        self.assertRaises(KeyError, self.ls.election(self.name, ttl=TTL).run, lambda _: future)


class TaskThatGoesOnTest(LeasesTestCase):
    def start(self, count):
        def task(shard):
            shards.append(shard)
            done.wait()

        shards, done, group = [], threading.Event(), self.ls.shards(self.name, count, ttl=TTL)
        worker = threading.Thread(target=group.run, args=(task,), kwargs={"cancel": done})
        worker.start()
        self.addCleanup(worker.join, BOUND)
        self.addCleanup(done.set)
        wait_until(lambda: len(shards) == count)
        return group, sorted(shards, key=lambda shard: shard.number)

    def test_task_that_outlasts_a_loss_is_logged(self):
        _, (shard,) = self.start(1)
        with self.assert_logged(f"{self.name}/0' is lost, but its task goes on"):
            send("DELETE", f"/v1/leases/{shard.lease_id}")
            wait_until(shard.stop.is_set)

    def test_task_that_delays_a_move_for_a_ttl_is_logged_once(self):
        group, (_, shard) = self.start(2)
        with self.assert_logged() as lines:
            group.resize(1, keep_tasks=True)
            wait_until(shard.stop.is_set)
            for _ in range(6):
                self.jumped += 0.4 * TTL
                wait_until(lambda: shard.remaining > 0.7 * TTL)
            wait_until(lambda: any("must move" in line for line in lines))
        self.assertEqual(1, sum(f"{self.name}/1' must move" in line for line in lines))
