"""A client uses the lease of a released grant for its next wait."""

import json
import math
import multiprocessing
import os
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import lockstep
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, lease_of, send, wait_until

WAITER = """
import lockstep, sys
lockstep.connect(timeout=60).lock(sys.argv[1], wait=600, ttl=600).release()
"""


class ReuseTestCase(LeasesTestCase):
    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.client = self.connect(self.proxy.url)
        # Only a jump of the clock ends the idle time, however slow the machine is.
        patch = mock.patch("lockstep._idle_leases._IDLE_MAX", BOUND)
        patch.start()
        self.addCleanup(patch.stop)

    def lock(self, **options) -> lockstep.Grant:
        return self.client.lock(self.name, **{"wait": math.inf, "ttl": TTL, **options})

    def after_wait(self, **options) -> lockstep.Grant:
        """Returns a grant for which the client had to queue."""
        # A longer poll keeps the number of requests independent of the machine's speed.
        with ThreadPoolExecutor(1) as thread, mock.patch("lockstep._acquire._POLL_MAX", 50):
            with self.ls.lock(self.name, ttl=TTL):
                result = thread.submit(self.lock, **options)
                wait_until(lambda: self.waiters() == 1)
            return result.result(BOUND)

    def idle_lease(self) -> str:
        with self.after_wait() as grant:
            return lease_of(grant)


class CostTest(ReuseTestCase):
    def cost(self, cycle) -> tuple[int, int]:
        """Returns the requests, and the least log entries of some cycles.

        The leader also writes entries of its own, which advance the cluster's time.
        """
        requests, entries = set(), []
        for _ in range(10):
            before = len(self.proxy.requests), send("GET", "/v1/cluster")["last_index"]
            cycle()
            requests.add(len(self.proxy.requests) - before[0])
            entries.append(send("GET", "/v1/cluster")["last_index"] - before[1])
        return max(requests), min(entries)

    def test_cycle_costs_two_requests_and_two_log_entries(self):
        self.assertEqual((2, 2), self.cost(lambda: self.lock(wait=0).release()))
        self.assertEqual((2, 2), self.cost(lambda: self.lock().release()))
        self.idle_lease()
        self.assertEqual((2, 2), self.cost(lambda: self.lock().release()))
        # The other holder writes two entries as well.
        self.assertEqual((2, 4), self.cost(lambda: self.after_wait().release()))

    def test_first_wait_costs_four_requests(self):
        self.idle_lease()
        self.assertEqual(4, len(self.proxy.requests), self.proxy.requests)


class ReuseTest(ReuseTestCase):
    def test_each_kind_uses_the_idle_lease_of_its_ttl_alone(self):
        lease = self.idle_lease()
        with self.lock(ttl=TTL + 1) as grant:
            self.assertNotEqual(lease, lease_of(grant))
        for acquire in (
            lambda: self.lock(shared=True),
            lambda: self.client.lock(self.name, f"{self.name}-2", wait=1, ttl=TTL),
            lambda: self.client.semaphore(self.name, limit=1, wait=1, ttl=TTL),
            lambda: self.client.election(self.name, ttl=TTL).campaign(wait=1),
        ):
            with acquire() as grant, self.client.lock(f"{self.name}-3", wait=1, ttl=TTL) as other:
                self.client.kv.put(self.name, "", if_held=grant)
                self.assertEqual(lease, lease_of(grant))
                self.assertNotEqual(lease, lease_of(other))

    def test_duplicate_of_a_release_does_not_end_the_next_grant(self):
        self.idle_lease()
        line, headers, body = self.proxy.details[-1]
        with self.lock():
            key = {"Idempotency-Key": headers["Idempotency-Key"]}
            with self.assertRaisesRegex(AssertionError, "request-superseded"):
                send(*line.split(), json.loads(body), key)
            self.assertTrue(self.is_held())

    def test_misuse_of_a_released_grant_does_not_end_the_next_grant(self):
        old = self.after_wait()
        old.release()
        with self.lock() as grant:
            self.assertRaises(lockstep.GrantLostError, old.__enter__)
            old.release()
            self.assertEqual(lease_of(old), lease_of(grant))
            self.client.kv.put(self.name, "", if_held=grant)

    def test_forced_release_of_a_later_grant_is_reported(self):
        self.idle_lease()
        with self.assert_code("grant-lost"), self.lock():
            send("DELETE", f"/v1/locks/{self.name}?force=true&reason=test")
        wait_until(lambda: not self.leases())

    def test_keys_on_the_lease_of_a_grant_end_with_the_release(self):
        with self.after_wait() as grant:
            self.client.kv.put(self.name, "", lease=grant.lease_id)
        wait_until(lambda: self.client.kv.get(self.name) is None)
        self.assertEqual(1, self.proxy.count("^DELETE"))

    def test_release_is_repeated_without_a_key_and_the_lease_is_deleted(self):
        for fault in ("refuse", "drop_response"):
            with self.subTest(fault), ThreadPoolExecutor(1) as thread:
                grant = self.after_wait()
                self.proxy.details.clear()
                setattr(self.proxy, fault, ":release")
                result = thread.submit(grant.release)
                wait_until(lambda: len(self.proxy.details) > 1)
                setattr(self.proxy, fault, None)
                result.result(BOUND)
                first, *others = ("Idempotency-Key" in h for _, h, _ in self.proxy.details)
                self.assertEqual((True, False), (first, any(others)))
                wait_until(lambda: not self.leases())
                self.assertRegex(self.proxy.requests[-1], "^DELETE")

    def test_lease_is_not_reused_after_a_retry_of_its_acquire(self):
        lease = self.idle_lease()
        self.proxy.drop_response, attempts = ":acquire", self.proxy.count(":acquire")
        with ThreadPoolExecutor(1) as thread:
            result = thread.submit(self.lock)
            wait_until(lambda: self.proxy.count(":acquire") > attempts)
            self.proxy.drop_response = None
            result.result(BOUND).release()
        with self.lock() as grant:
            self.assertNotEqual(lease, lease_of(grant))

    def test_lease_is_not_reused_after_doubt(self):
        with self.assert_code("grant-in-doubt"), self.after_wait() as doubted:
            self.proxy.refuse = ":renew"
            self.jumped += 0.8 * TTL
            self.assertTrue(doubted.stop.is_set())
            self.proxy.refuse = None
            wait_until(lambda: doubted.state is lockstep.GrantState.HELD)
        with self.lock() as grant:
            self.assertNotEqual(lease_of(doubted), lease_of(grant))

    def test_lease_is_not_reused_after_a_cancellation(self):
        lease, cancel = self.idle_lease(), threading.Event()
        with self.ls.lock(self.name, ttl=TTL), ThreadPoolExecutor(1) as thread:
            result = thread.submit(self.lock, cancel=cancel)
            wait_until(lambda: self.waiters() == 1)
            cancel.set()
            self.assertIsInstance(result.exception(BOUND), lockstep.CancelledError)
        with self.lock() as grant:
            self.assertNotEqual(lease, lease_of(grant))

    def test_acquire_starts_over_if_the_idle_lease_has_ended(self):
        send("DELETE", f"/v1/leases/{self.idle_lease()}")
        with self.lock(wait=0.001):
            self.assertTrue(self.is_held())


class EndOfIdleLeaseTest(ReuseTestCase):
    def test_unused_lease_is_deleted_and_never_renewed(self):
        lease = self.idle_lease()
        self.jumped += BOUND
        with self.lock() as grant:
            self.assertNotEqual(lease, lease_of(grant))
        wait_until(lambda: not self.leases())
        self.assertEqual(0, self.proxy.count(":renew"))

    def test_close_deletes_it(self):
        self.idle_lease()
        with mock.patch("lockstep._cleaner._WAIT_MAX", BOUND):
            self.client.close()
        self.assertEqual(set(), self.leases())

    def test_end_of_the_program_deletes_it(self):
        variables = {**os.environ, "LOCKSTEP_ENDPOINTS": self.proxy.url}
        with self.ls.lock(self.name, ttl=TTL):
            process = subprocess.Popen([sys.executable, "-c", WAITER, self.name], env=variables)
            wait_until(lambda: self.waiters() == 1)
        self.assertEqual(0, process.wait(BOUND))
        wait_until(lambda: not self.leases())

    def test_forked_process_neither_uses_nor_deletes_it(self):
        def child():
            with self.client, self.lock() as grant:
                self.assertNotEqual(lease, lease_of(grant))

        lease = self.idle_lease()
        process = multiprocessing.get_context("fork").Process(target=child)
        process.start()
        process.join(BOUND)
        self.assertEqual(0, process.exitcode)
        with self.lock() as grant:
            self.assertEqual(lease, lease_of(grant))
