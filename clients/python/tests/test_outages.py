"""Waits and the log during an outage."""

import gc
import inspect
import threading
from concurrent.futures import ThreadPoolExecutor

import lockstep
from lockstep import GrantState, _log
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, acquires, wait_until


class OutageTestCase(LeasesTestCase):
    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.client = self.connect(self.proxy.url)


class WaitTest(OutageTestCase):
    def start_wait(self, **options):
        """Returns when the timeout of the first request has passed."""
        thread = ThreadPoolExecutor(1)
        self.addCleanup(thread.shutdown, wait=False)
        with self.assert_logged(f"{self.name}.* the wait goes on"):
            result = thread.submit(self.client.lock, self.name, wait=TTL, ttl=TTL, **options)
            wait_until(lambda: self.proxy.count(":acquire"))
            self.jumped += 3 * BOUND
        return result

    def test_wait_covers_an_outage_at_its_first_request(self):
        self.proxy.refuse = "."
        result = self.start_wait()
        self.proxy.refuse = None
        result.result(BOUND).release()

    def test_wait_is_not_blocked_by_the_grant_of_its_own_lost_response(self):
        self.proxy.drop_response = ":acquire"
        result = self.start_wait()
        self.proxy.drop_response = None
        with result.result(BOUND) as grant:
            wait_until(lambda: self.leases() == {grant.lease_id})

    def test_wait_in_an_outage_ends_with_its_time(self):
        self.proxy.refuse = "."
        result = self.start_wait()
        self.jumped += TTL
        self.assertIsInstance(result.exception(BOUND), lockstep.UnavailableError)

    def test_wait_in_an_outage_can_be_cancelled(self):
        self.proxy.refuse, cancel = ".", threading.Event()
        result = self.start_wait(cancel=cancel)
        cancel.set()
        self.assertIsInstance(result.exception(BOUND), lockstep.CancelledError)


class LogTest(OutageTestCase):
    def test_unreachable_grant_is_logged_once_with_its_place_and_stays_renewed(self):
        with self.assert_logged("no reference") as lines:
            self.client.semaphore(self.name, limit=1, ttl=TTL).release()
            kept = self.client.election(self.name, ttl=TTL).campaign()
            line = self.client.lock(self.name, ttl=TTL) and inspect.currentframe().f_lineno
            gc.collect()
            self.jumped += 0.7 * TTL
            wait_until(lambda: self.proxy.count(":renew"))
        (warning,) = (text for text in lines if self.name in text)
        self.assertRegex(warning, f"^WARNING.*The lock .*test_outages.py:{line}")
        kept.release()

    def test_doubt_its_end_and_loss_are_logged(self):
        grant = acquires(self.client, self.name)["lock"]()
        with self.assert_logged(
            *(f"{self.name}' {s}" for s in ("is in doubt", "is held", "was lost"))
        ):
            self.proxy.refuse = "."
            self.jumped += 0.8 * TTL
            self.assertEqual(GrantState.IN_DOUBT, grant.state)
            self.proxy.refuse = None
            wait_until(lambda: grant.state is GrantState.HELD)
            self.proxy.refuse = "."
            self.jumped += TTL

    def test_loss_of_many_grants_does_not_flood_the_log(self):
        grants = [self.client.lock(f"{self.name}-{number}", ttl=TTL) for number in range(30)]
        with self.assert_logged("omits further lines") as lines:
            self.jumped += TTL
            self.assertEqual({GrantState.LOST}, {grant.state for grant in grants})
            _log.flush()
        self.assertEqual(10, sum(self.name in line for line in lines))
