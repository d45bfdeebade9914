"""A call that fails leaves nothing in the cluster."""

import os
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import lockstep
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, acquires, wait_until

CREATIONS = ":(acquire|campaign|claim|lease)$|^POST /v1/leases$"
WAITER = """
import lockstep, signal, sys
signal.signal(signal.SIGTERM, signal.default_int_handler)
lockstep.connect(timeout=60).lock(sys.argv[1], wait=600, ttl=600)
"""


class FailedCallTest(LeasesTestCase):
    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.client = self.connect(self.proxy.url)

    def acquires(self):
        return acquires(self.client, self.name)

    def time_out(self, call):
        """Lets the timeout of the call pass after its first request."""
        with ThreadPoolExecutor(1) as thread:
            requests = self.proxy.count("^(POST|DELETE)")
            result = thread.submit(call)
            wait_until(lambda: self.proxy.count("^(POST|DELETE)") > requests)
            self.jumped += 3 * BOUND
            self.assertIsInstance(result.exception(BOUND), lockstep.UnavailableError)
            return result.exception()

    def test_grant_whose_responses_were_lost_is_released(self):
        for kind, acquire in self.acquires().items():
            with self.subTest(kind):
                self.proxy.drop_response, self.proxy.refuse = CREATIONS, "^GET"
                self.assertEqual("unknown", self.time_out(acquire).outcome)
                self.assertEqual(1, len(self.leases()))
                # This write must not replace the stored answer.
                self.client.kv.put(self.name, "")
                self.proxy.drop_response = self.proxy.refuse = None
                wait_until(lambda: not self.leases())

    def test_cleanup_succeeds_although_each_response_is_slow(self):
        self.proxy.drop_response, self.proxy.latency = ":acquire", 0.9
        self.time_out(self.acquires()["lock"])
        wait_until(lambda: any(":release" in line for line in self.proxy.forwarded))

    def test_acquire_that_arrives_after_its_call_is_released(self):
        self.proxy.delay = ":acquire"
        self.time_out(self.acquires()["lock"])
        attempts = self.proxy.count(":acquire")
        wait_until(lambda: self.proxy.count("^GET /v1/requests") >= 2)
        self.proxy.deliver.set()
        wait_until(lambda: any(":release" in line for line in self.proxy.forwarded))
        self.assertEqual((set(), attempts), (self.leases(), self.proxy.count(":acquire")))

    def test_failed_release_is_finished(self):
        for kind, acquire in self.acquires().items():
            with self.subTest(kind):
                held = acquire()
                self.proxy.refuse = "."
                self.assertEqual("unknown", self.time_out(held.release).outcome)
                self.proxy.refuse = None
                wait_until(lambda: not self.leases())

    def test_failed_completion_is_finished(self):
        claim = self.acquires()["once"]()
        self.proxy.refuse = "."
        self.assertEqual("unknown", self.time_out(claim.complete).outcome)
        self.proxy.refuse = None
        wait_until(lambda: not self.leases())
        with self.assert_code("period-done"):
            self.acquires()["once"]()

    def test_close_returns_although_a_cleanup_cannot_finish(self):
        grant = self.acquires()["lock"]()
        self.proxy.refuse = "."
        with self.assert_logged(f"{self.name}.* until its ttl ends"):
            self.time_out(grant.release)
            self.client.close()

    def test_close_waits_for_the_cleanup_of_a_wait(self):
        with self.ls.lock(self.name, ttl=TTL), ThreadPoolExecutor(1) as thread:
            thread.submit(self.client.lock, self.name, wait=TTL, ttl=TTL)
            wait_until(lambda: self.waiters() == 1)
            with mock.patch("lockstep._cleaner._WAIT_MAX", BOUND):
                self.client.close()
            self.assertEqual(0, self.waiters())

    def test_program_that_ends_after_an_interrupt_leaves_the_queue(self):
        variables = {**os.environ, "LOCKSTEP_ENDPOINTS": self.proxy.url}
        with (
            self.ls.lock(self.name, ttl=TTL),
            subprocess.Popen(
                [sys.executable, "-c", WAITER, self.name], env=variables, stderr=subprocess.PIPE
            ) as process,
        ):
            wait_until(lambda: self.waiters() == 1)
            process.terminate()
            self.assertIn(b"KeyboardInterrupt", process.communicate(timeout=BOUND)[1])
            wait_until(lambda: self.waiters() == 0)
