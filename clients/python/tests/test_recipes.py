"""Mutexes, registrations, observers, and the state of locks and of the connection."""

import contextlib
import contextvars
import json
import queue
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import lockstep
from lockstep import ConnectionState
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, NodeTestCase, node_url, send, wait_until


class MutexTest(NodeTestCase):
    def setUp(self):
        super().setUp()
        self.mutex = self.ls.mutex(self.name, ttl=TTL)
        self.other_thread = ThreadPoolExecutor(1)
        self.addCleanup(self.other_thread.shutdown)

    def elsewhere(self, function, *arguments):
        return self.other_thread.submit(function, *arguments).result(BOUND)

    def test_generator_that_another_thread_closes_releases_the_mutex(self):
        def generate():
            with self.mutex:
                yield

        generator = generate()
        next(generator)
        self.elsewhere(generator.close)
        self.assertTrue(self.mutex.acquire(timeout=BOUND))
        self.mutex.release()

    def test_generators_that_a_pool_moves_between_threads_release_their_own_grants(self):
        def block():
            with mutex as grant:
                yield grant

        def stack():
            with contextlib.ExitStack() as entered:
                yield entered.enter_context(mutex)

        def methods():
            mutex.acquire()
            yield mutex.grant
            mutex.release()

        mutex = self.ls.mutex(self.name, ttl=TTL, shared=True)
        generators = [form() for form in (block, stack, methods) * 2]
        grants = [self.elsewhere(contextvars.copy_context().run, next, g) for g in generators]
        with mutex as own:
            for generator, grant in zip(generators, grants, strict=True):
                grant.check()
                next(generator, None)
                self.assertIs(lockstep.GrantState.RELEASED, grant.state)
            own.check()
        self.assertEqual((False, {}), (mutex.locked(), mutex._holds))

    def test_nested_context_managers_raise_and_do_not_wait_for_each_other(self):
        @contextlib.contextmanager
        def locked():
            with self.mutex:
                yield

        with locked():
            self.assertRaisesRegex(RuntimeError, "already holds", locked().__enter__)
            self.mutex.grant.check()

    def test_block_that_releases_and_acquires_again_releases_at_its_end(self):
        with self.mutex:
            self.mutex.release()
            self.mutex.acquire()
        self.assertEqual((False, {}), (self.mutex.locked(), self.mutex._holds))

    def test_block_that_has_released_does_not_end_the_block_of_another_thread(self):
        with self.mutex:
            self.mutex.release()
            with self.mutex:
                pass
            grant = self.elsewhere(self.mutex.__enter__)
        grant.check()
        self.elsewhere(self.mutex.__exit__, None, None, None)

    def test_decorated_function_runs_on_one_thread_at_a_time(self):
        @self.mutex
        def increment(step: int) -> None:
            count = self.ls.kv.get(self.name)
            value = str(step + int(count.text if count else 0))
            self.ls.kv.put(self.name, value, if_held=self.mutex.grant)

        with ThreadPoolExecutor(4) as threads:
            list(threads.map(increment, [2] * 20))
        self.assertEqual(("40", False), (self.ls.kv.get(self.name).text, self.mutex.locked()))

    def test_busy_lock_gives_false_or_an_error(self):
        with self.mutex:
            self.assertTrue(self.mutex.locked())
            self.assertFalse(self.elsewhere(self.mutex.acquire, False))
            self.assertFalse(self.elsewhere(self.mutex.acquire, True, 0.05))
            self.assertRaises(lockstep.BusyError, self.ls.mutex(self.name, wait=0).__enter__)

    def test_misuse_raises_and_keeps_the_grant(self):
        async def coroutine() -> None: ...

        with self.mutex as grant:
            self.assertRaisesRegex(RuntimeError, "already holds", self.mutex.acquire)
            self.assertRaisesRegex(RuntimeError, "already holds", self.mutex.__enter__)
            self.assertRaisesRegex(RuntimeError, "not hold", self.elsewhere, self.mutex.release)
            self.assertRaises(ValueError, self.mutex.acquire, False, 1)
            grant.check()
        for function in (coroutine, lambda: (yield)):
            self.assertRaises(TypeError, self.mutex, function)

    def test_release_after_a_loss_raises_and_leaves_the_next_holder_alone(self):
        self.mutex.acquire()
        send("DELETE", f"/v1/locks/{self.name}?force=true&reason=test")
        self.assertTrue(self.elsewhere(self.mutex.acquire))
        self.assertRaises(lockstep.GrantLostError, self.mutex.release)
        self.assertTrue(self.mutex.locked())
        self.elsewhere(self.mutex.release)
        with self.mutex:
            pass


class RegistrationTest(LeasesTestCase):
    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.client = self.connect(self.proxy.url)
        self.registration = self.client.register(self.name, "a", ttl=TTL)
        # The jumps of the clock must not affect the reader.
        self.reader = lockstep.connect(node_url(), timeout=BOUND)
        self.addCleanup(self.reader.close)

    def value(self) -> str | None:
        item = self.reader.kv.get(self.name)
        return item and item.text

    def test_key_returns_with_its_latest_value_after_its_lease_has_ended(self):
        self.registration.update("b")
        send("DELETE", f"/v1/leases/{self.reader.kv.get(self.name).lease_id}")
        self.jumped += 0.5 * TTL
        wait_until(lambda: self.value() == "b" and self.registration.is_registered)
        self.registration.close()
        self.assertEqual((None, set()), (self.value(), self.leases()))
        with self.assert_code("closed"):
            self.registration.update("c")

    def test_key_moves_to_a_new_lease_after_an_outage(self):
        (old,), self.proxy.refuse = self.leases(), "."
        self.jumped += TTL
        self.assertFalse(self.registration.is_registered)
        self.proxy.refuse = None
        wait_until(lambda: self.registration.is_registered and old not in self.leases())
        self.assertEqual("a", self.value())

    def test_deleted_key_returns_after_a_renewal(self):
        self.reader.kv.delete(self.name)
        self.jumped += 0.5 * TTL
        wait_until(lambda: self.value() == "a")

    def test_value_that_was_rolled_back_on_its_lease_is_written_again(self):
        self.registration.update("b")
        send("POST", f"/v1/undo/{self.reader.kv.get(self.name).mod_revision}")
        self.assertEqual("a", self.value())
        self.jumped += 0.5 * TTL
        wait_until(lambda: self.value() == "b")

    def test_write_that_a_restore_has_undone_is_repeated(self):
        backup = json.dumps(send("GET", f"/v1/kv/{self.name}")).encode()
        self.registration.update("b")
        version = self.reader.kv.get(self.name).version
        self.proxy.intercept = lambda line: (200, backup) if line.startswith("GET /v1/kv") else None
        self.jumped += 0.5 * TTL
        wait_until(lambda: self.reader.kv.get(self.name).version > version)
        self.assertEqual("b", self.value())

    def test_check_leaves_its_own_write_and_that_of_another_client(self):
        self.registration._check_key()
        self.assertEqual(1, self.reader.kv.get(self.name).version)
        self.reader.kv.put(self.name, "other")
        with self.assertLogs("lockstep", "WARNING") as logs:
            self.registration._check_key()
            self.registration._check_key()
        (warning,) = logs.output
        self.assertIn("Another client has written the key", warning)
        self.client.close()
        self.assertEqual("other", self.value())

    def test_key_ends_with_its_client(self):
        self.client.close()
        wait_until(lambda: self.value() is None and not self.leases())
        self.assertFalse(self.registration.is_registered)
        self.registration.close()

    def test_failed_update_is_repeated_unless_the_value_is_too_large(self):
        self.proxy.forbid = "^PUT"
        with self.assert_code("forbidden"):
            self.registration.update("b")
        self.proxy.forbid = None
        wait_until(lambda: self.value() == "b")
        with self.reader.register(f"{self.name}-2", "a", ttl=TTL) as direct:
            self.assertRaises(lockstep.LockstepError, direct.update, bytes(2 << 20))
            wait_until(lambda: direct.is_registered)

    def test_registration_fails_without_the_permission_to_read(self):
        self.registration.close()
        self.proxy.forbid = "^GET /v1/kv"
        with self.assert_code("forbidden"):
            self.client.register(self.name, "a", ttl=TTL)

    def test_refused_registration_leaves_no_lease(self):
        self.registration.close()
        self.proxy.forbid = "^PUT"
        with self.assert_code("forbidden"):
            self.client.register(self.name, "a", ttl=TTL)
        wait_until(lambda: not self.leases())


class ObserversTest(NodeTestCase):
    def test_observer_gets_each_leader_and_value_and_no_gap_at_a_transfer(self):
        election = self.ls.election(self.name, ttl=TTL, value="a")
        with election.observe() as leaders:
            self.assertIsNone(next(leaders))
            first = election.campaign()
            first.proclaim("b")
            path = f"/v1/elections/{self.name}"
            lease = send("POST", "/v1/leases", {"ttl": "600s"}, status=201)["id"]
            candidate = {"lease": lease, "keep": True, "owner": "next", "value": "c"}
            send("POST", f"{path}:campaign", candidate, status=202)
            send("POST", f"{path}:transfer", {"token": first.token, "to": "next"})
            self.assertEqual(["a", "b", "c"], [next(leaders).value for _ in range(3)])
            with election.observe() as late:
                self.assertEqual(election.leader(), next(late))
            send("DELETE", f"/v1/leases/{lease}")
            self.assertIsNone(next(leaders))
        self.assertEqual([], list(leaders))

    def test_status_has_the_holders_and_the_queue(self):
        self.assertEqual(lockstep.LockStatus((), 0, (), 0), self.ls.lock_status(self.name))
        reader, cancel = self.connect(node_url(), owner="reader"), threading.Event()
        with self.ls.lock(self.name, ttl=TTL) as grant, ThreadPoolExecutor(1) as thread:
            thread.submit(reader.lock, self.name, shared=True, wait=TTL, cancel=cancel)
            wait_until(lambda: self.waiters() == 1)
            status = self.ls.lock_status(self.name)
            cancel.set()
        self.assertEqual([(grant.token, False)], [(h.token, h.shared) for h in status.holders])
        self.assertEqual([("reader", True)], [(w.owner, w.shared) for w in status.queue])
        shared = {"shared": True, "wait": TTL, "ttl": TTL}
        wait_until(lambda: not self.is_held())
        with reader.lock(self.name, **shared), reader.lock(self.name, **shared):
            holders = self.ls.lock_status(self.name).holders
        self.assertEqual([("reader", True)] * 2, [(h.owner, h.shared) for h in holders])

    @mock.patch("lockstep._monitor._INTERVAL", 0.02)
    @mock.patch("lockstep._monitor._CHECK_TIMEOUT", BOUND)
    def test_idle_client_reports_an_outage_and_its_end_although_the_listener_raises(self):
        def listener(state: ConnectionState) -> None:
            states.put(state)
            raise KeyError

        proxy, states = Proxy(self), queue.SimpleQueue()
        with self.connect(proxy.url).on_connection_change(listener):
            self.assertIs(ConnectionState.CONNECTED, states.get(timeout=BOUND))
            proxy.refuse, checks = ".", len(proxy.requests)
            wait_until(lambda: len(proxy.requests) > checks + 1)
            self.jumped += BOUND
            self.assertIs(ConnectionState.DISCONNECTED, states.get(timeout=BOUND))
            proxy.refuse = None
            self.assertIs(ConnectionState.CONNECTED, states.get(timeout=BOUND))
        wait_until(lambda: "lockstep-connection" not in (t.name for t in threading.enumerate()))
