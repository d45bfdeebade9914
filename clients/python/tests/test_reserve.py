"""A client keeps and ends its grants although it can start no thread and open no socket."""

import contextlib
import errno
import os
import queue
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import lockstep
from lockstep import GrantState
from lockstep._channel import NetworkError
from lockstep._sockets import Sockets
from proxy import Proxy
from shortage import no_sockets, no_threads
from support import BOUND, TTL, LeasesTestCase, TestCase, acquires, node_url, wait_until

LATE_USER = """
import atexit, sys, threading
def use(when):
    with ls.lock(sys.argv[1], wait=60, ttl=600) as grant:
        ls.kv.put(sys.argv[1], when, if_held=grant)
    print(when)
atexit.register(use, "after the client's handlers")
import lockstep
ls = lockstep.connect(timeout=60)
atexit.register(use, "before the client's handlers")
threading.Thread(target=lambda: (threading.main_thread().join(), use("thread"))).start()
"""
UNCLOSED = """
import lockstep, lockstep._reserve, sys, threading, time
lockstep._reserve._LINGER = 0
ls = lockstep.connect(timeout=60)
ls.lock(sys.argv[1], ttl=600).release()
while threading.active_count() > 1 or ls._api.connections.get()._sockets._spares:
    time.sleep(0.01)
ls.lock(sys.argv[1], ttl=600).release()
"""


class ReserveTestCase(LeasesTestCase):
    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.client = self.connect(self.proxy.url)

    def await_renewal(self, grant):
        self.jumped += 0.5 * TTL
        wait_until(lambda: grant.remaining > 0.6 * TTL)


class ThreadsTest(ReserveTestCase):
    def run_program(self, program):
        run = subprocess.run(
            [sys.executable, "-c", program, self.name],
            env={**os.environ, "LOCKSTEP_ENDPOINTS": node_url()},
            capture_output=True,
            text=True,
            timeout=BOUND,
        )
        self.assertEqual((0, ""), (run.returncode, run.stderr))
        return run.stdout.splitlines()

    def test_acquire_without_threads_fails_before_it_sends_anything(self):
        for message in ("can't start new thread", "can't create new thread at shutdown"):
            for acquire in acquires(self.client, self.name).values():
                with no_threads(message), self.assert_code("no-resources") as raised:
                    acquire()
                self.assertIsInstance(raised.exception, lockstep.UnavailableError)
                self.assertIsInstance(raised.exception, RuntimeError)
                self.assertEqual("not_applied", raised.exception.outcome)
        self.assertEqual([], self.proxy.requests)
        self.await_renewal(self.client.lock(self.name, ttl=TTL))

    def test_cycle_with_a_complete_reserve_takes_few_locks(self):
        def count(_frame, event, function):
            if event == "c_call" and function.__qualname__ == "RLock.__exit__":
                locks.append(function.__self__)

        locks = []
        with self.client.lease(TTL):
            sys.setprofile(count)
            try:
                with self.client.lock(self.name, wait=TTL, ttl=TTL):
                    pass
            finally:
                sys.setprofile(None)
        self.assertIn(len(locks), range(1, 10))
        self.assertNotIn(self.client._leases.reserve._lock, locks)

    def test_other_runtime_error_passes_unchanged(self):
        with no_threads("from a signal handler"), self.assertRaises(RuntimeError) as raised:
            self.client.lock(self.name)
        self.assertIs(RuntimeError, type(raised.exception))

    @mock.patch("lockstep._reserve._LINGER", BOUND)
    def test_grant_is_renewed_warned_and_cleaned_up(self):
        grant, events = self.client.lock(self.name, ttl=TTL), queue.SimpleQueue()
        grant.on_doubt(sys.exit)
        grant.on_doubt(lambda: events.put("doubt"))
        grant.on_lost(lambda: events.put("lost"))
        with no_threads():
            self.await_renewal(grant)
            self.proxy.refuse = "."
            self.jumped += 0.8 * TTL
            self.assertEqual("doubt", events.get(timeout=BOUND))
            self.jumped += TTL
            self.assertEqual("lost", events.get(timeout=BOUND))
            self.proxy.refuse = None
            self.assertRaises(lockstep.GrantLostError, grant.release)
            wait_until(lambda: not self.leases())

    @mock.patch("lockstep._reserve._LINGER", 0)
    def test_clean_up_after_the_end_of_the_reserve_waits_for_threads(self):
        grant = self.client.lock(self.name, ttl=TTL)
        grant._timer.lose("a test")
        wait_until(lambda: not self.client._leases._parts.get().cleaner._first_attempts._threads)
        with no_threads():
            self.assertRaises(lockstep.GrantLostError, grant.release)
        with mock.patch("lockstep._cleaner._WAIT_MAX", BOUND):
            self.client.close()
        self.assertEqual(set(), self.leases())

    @mock.patch("lockstep._reserve._LINGER", 0)
    def test_reserve_stays_during_a_release(self):
        grant, reserve = self.client.lock(self.name, ttl=TTL), self.client._leases.reserve
        grant._timer.release()
        reserve._tick()
        self.assertIsNotNone(reserve._ticker)

    def test_renewal_and_clean_up_are_retried_after_any_exception(self):
        grant = self.client.lock(self.name, ttl=TTL)
        call, failures = self.client._api.call, [MemoryError(), SystemExit()]

        def fail_twice(*arguments):
            if failures:
                raise failures.pop()
            return call(*arguments)

        with no_threads(), mock.patch.object(self.client._api, "call", fail_twice):
            self.jumped += 0.4 * TTL
            for left in (1, 0):
                wait_until(lambda n=left: len(failures) <= n and grant._timer._renew_at)
                self.jumped += 1
            wait_until(lambda: grant.remaining > 0.7 * TTL)
            failures += [MemoryError(), SystemExit()]
            grant._abandon()
            wait_until(lambda: not self.leases())

    def test_no_exception_ends_the_thread_for_deadlines(self):
        grant = self.client.lock(self.name, ttl=TTL)
        with (
            mock.patch("threading.excepthook", side_effect=SystemExit) as hook,
            mock.patch.object(grant._timer, "is_live", side_effect=KeyboardInterrupt),
        ):
            wait_until(lambda: hook.call_count >= 2)
        self.await_renewal(grant)

    def test_other_callbacks_and_the_log_wait_for_threads_and_hold_up_no_warning(self):
        grant = self.client.lock(self.name, ttl=TTL)
        renewed, doubted, go_on = threading.Event(), threading.Event(), threading.Event()
        self.addCleanup(go_on.set)
        grant.on_renewed(lambda: (renewed.set(), go_on.wait()))
        grant.on_doubt(doubted.set)
        with self.assert_logged(f"{self.name}.* in doubt"), no_threads():
            self.await_renewal(grant)
            self.proxy.refuse = ":renew"
            self.jumped += 0.8 * TTL
            self.assertTrue(doubted.wait(BOUND))
            self.assertFalse(renewed.is_set())
        self.assertTrue(renewed.wait(BOUND))

    def test_warning_behind_a_blocked_one_goes_out_when_threads_start_again(self):
        grant = self.client.lock(self.name, ttl=TTL)
        blocked, second, go_on = threading.Event(), threading.Event(), threading.Event()
        self.addCleanup(go_on.set)
        grant.on_doubt(lambda: (blocked.set(), go_on.wait()))
        grant.on_doubt(second.set)
        with no_threads():
            grant._timer.lose("a test")
            self.assertTrue(blocked.wait(BOUND))
        self.assertTrue(second.wait(BOUND))

    def test_call_goes_on_with_old_credentials_and_without_a_search_for_the_leader(self):
        self.proxy.response_headers = {"Lockstep-Node": "n1", "Lockstep-Leader": "n2"}
        client = self.connect([self.proxy.url, node_url()], token=lambda: "secret")
        with no_threads(), self.assert_code("no-resources"):
            client.kv.get(self.name)
        client.kv.get(self.name)
        with no_threads(), mock.patch("lockstep._credentials._AGE_MAX", 0):
            for _ in range(20):
                client.kv.add(self.name)
        self.assertEqual({"secret"}, set(self.proxy.users))

    def test_name_without_a_look_up_fails_only_its_endpoint(self):
        client = self.connect([self.proxy.url.replace("127.0.0.1", "localhost"), node_url()])
        with no_threads():
            client.kv.put(self.name, "")
        self.assertEqual([], self.proxy.requests)

    def test_idle_lease_is_kept_and_deleted(self):
        with ThreadPoolExecutor(1) as thread, self.ls.lock(self.name, ttl=TTL) as other:
            wait = thread.submit(self.client.lock, self.name, wait=TTL, ttl=TTL)
            wait_until(lambda: self.waiters() == 1)
            other.release()
        with no_threads():
            wait.result().release()
            self.jumped += BOUND
            wait_until(lambda: not self.leases())

    def test_campaign_and_worker_wait_for_threads(self):
        done, log = threading.Event(), self.ls._api.log
        election, group = self.ls.election(self.name), self.ls.shards(self.name, 1)
        with ThreadPoolExecutor(2) as threads, mock.patch.object(log, "warning") as warning:
            self.addCleanup(done.set)
            with no_threads():
                leader = threads.submit(election.run, lambda _: None)
                worker = threads.submit(group.run, lambda _: done.set(), cancel=done)
                wait_until(lambda: len({call.args[0] for call in warning.call_args_list}) == 2)
            leader.result(BOUND)
            worker.result(BOUND)
        self.assertTrue(done.is_set())

    def test_cancel_ends_a_campaign_and_a_worker_that_wait_for_threads(self):
        election, group = self.client.election(self.name), self.client.shards(self.name, 1)
        for run in (election.run, group.run):
            cancel = threading.Event()
            report = mock.patch.object(self.client._api.log, "warning")
            with no_threads(), report as warning:
                warning.side_effect = lambda *_, cancel=cancel: cancel.set()
                run(self.fail, cancel=cancel)

    def test_worker_does_not_join_without_the_threads_for_its_watch_and_releases(self):
        def start_unless_link(thread):
            if thread.name.startswith("lockstep-shard-"):
                raise RuntimeError("can't start new thread")
            start(thread)

        start, cancel = threading.Thread.start, threading.Event()
        with (
            mock.patch.object(threading.Thread, "start", start_unless_link),
            mock.patch.object(self.client._api.log, "warning", lambda *_: cancel.set()),
        ):
            self.client.shards(self.name, 1, ttl=TTL).run(self.fail, cancel=cancel)
        self.assertEqual([], self.proxy.requests)

    def test_worker_joins_again_without_new_threads_for_its_watch_and_releases(self):
        shards, done = queue.SimpleQueue(), threading.Event()
        group = self.ls.shards(self.name, 2, ttl=TTL)
        with ThreadPoolExecutor(1) as thread, contextlib.ExitStack() as stack:
            stack.callback(done.set)
            run = thread.submit(group.run, lambda s: (shards.put(s), s.stop.wait()), cancel=done)
            first, _ = shards.get(timeout=BOUND), shards.get(timeout=BOUND)
            with no_threads(), mock.patch("lockstep._shard_group.start_thread") as start_task:
                start_task.side_effect = lambda _, task: threading.Thread(target=task).start()
                first._timer.lose("a test")
                again = [shards.get(timeout=BOUND), shards.get(timeout=BOUND)]
                group.resize(1, keep_tasks=True)
                wait_until(lambda: any(shard.state is GrantState.RELEASED for shard in again))
        run.result()

    def test_unclosed_client_ends_its_reserve(self):
        self.run_program(UNCLOSED)

    def test_lock_works_after_the_main_thread_has_ended(self):
        if sys.version_info[:2] == (3, 12):
            self.skipTest("Python 3.12 starts no thread in an atexit handler")
        self.assertEqual(3, len(self.run_program(LATE_USER)))
        self.assertEqual(set(), self.leases())


class ConnectionsTest(ReserveTestCase):
    def test_acquire_without_spare_sockets_fails(self):
        self.client.kv.get(self.name)
        with no_sockets(self.client), self.assert_code("no-resources", lockstep.UnavailableError):
            self.client.lock(self.name)
        self.assertEqual(1, len(self.proxy.requests))

    def test_renewal_and_release_each_have_a_spare_socket(self):
        grant, pool = self.client.lock(self.name, ttl=TTL), self.client._api.connections.get()
        with no_sockets(self.client):
            pool.discard_idle()
            self.await_renewal(grant)
            self.await_renewal(grant)
            pool.discard_idle()
            grant.release()
        self.assertEqual((GrantState.RELEASED, set()), (grant.state, self.leases()))

    def test_call_leaves_the_last_connection_and_the_route_to_the_renewals(self):
        client = self.connect([self.proxy.url, node_url()])
        grant, route = client.lock(self.name, ttl=TTL), client._api.routes.current
        request = lockstep._request.Request("GET", "/livez", single_attempt=True)
        with no_sockets(client):
            with self.assertRaisesRegex(lockstep.UnavailableError, "limit of open files"):
                client._api.call(request)
            self.assertEqual(route, client._api.routes.current)
            self.await_renewal(grant)
        self.assertEqual(1, len(self.proxy.connections))

    def test_call_that_gets_no_socket_does_not_blame_the_endpoints(self):
        request = lockstep._request.Request("PUT", f"/v1/kv/{self.name}", single_attempt=True)
        with no_sockets(self.client), self.assert_code("no-resources") as raised:
            self.client._api.call(request)
        self.assertEqual("not_applied", raised.exception.outcome)

    def test_call_that_has_reached_a_node_keeps_its_outcome_without_sockets(self):
        def open_socket(family):
            if not self.proxy.requests:
                return socket.socket(family)
            self.jumped += TTL
            raise OSError(errno.EMFILE, "Too many open files")

        self.proxy.drop_response = "PUT"
        self.client._api.connections.get().open_socket = open_socket
        with self.assert_code("unreachable") as raised:
            self.client.kv.put(self.name, "")
        self.assertEqual("unknown", raised.exception.outcome)

    def test_used_spare_is_replaced_when_a_connection_closes(self):
        grant, pool = self.client.lock(self.name, ttl=TTL), self.client._api.connections.get()
        with no_sockets(self.client):
            pool.discard_idle()
            self.await_renewal(grant)
        pool.discard_idle()
        with no_sockets(self.client):
            self.await_renewal(grant)

    def test_client_that_holds_nothing_uses_its_last_connection(self):
        for _ in range(2):
            self.client.kv.get(self.name)
        self.assertEqual(1, len(self.proxy.connections))


class SparesTest(TestCase):
    def setUp(self):
        self.free = 2
        self.sockets = Sockets(self.create)
        self.sockets.reserve()

    def create(self, family):
        def close():
            self.free += 1

        if not self.free:
            raise OSError(errno.EMFILE, "Too many open files")
        self.free -= 1
        return mock.Mock(family=family, close=close)

    def test_file_that_becomes_free_goes_to_the_spares_first(self):
        self.sockets.open(socket.AF_INET, "renewal").close()
        self.assertRaises(NetworkError, self.sockets.open, socket.AF_INET, "call")
        self.sockets.open(socket.AF_INET, "renewal")
        self.assertRaises(NetworkError, self.sockets.open, socket.AF_INET, "renewal")

    def test_spare_of_another_family_makes_room(self):
        self.assertEqual(socket.AF_INET6, self.sockets.open(socket.AF_INET6, "release").family)
