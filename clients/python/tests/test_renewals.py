"""Renewals in bulk, and the cases in which the client renews each grant alone."""

import threading
from concurrent.futures import ThreadPoolExecutor

import lockstep
from lockstep import GrantState
from proxy import Proxy
from support import TTL, NodeTestCase, acquires, send, wait_until


class RenewalsTest(NodeTestCase):
    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.client = self.connect(self.proxy.url)

    def locks(self, count: int) -> list[lockstep.Grant]:
        with ThreadPoolExecutor(8) as threads:
            names = [f"{self.name}-{number}" for number in range(count)]
            return list(threads.map(lambda name: self.client.lock(name, ttl=TTL), names))

    def await_renewals(self, grants) -> None:
        self.jumped += 0.5 * TTL
        wait_until(lambda: all(grant.remaining > 0.6 * TTL for grant in grants))

    def test_one_request_on_one_thread_renews_a_thousand_locks(self):
        grants, threads = self.locks(1000), set(threading.enumerate())
        for period in range(1, 4):
            self.await_renewals(grants)
            self.assertEqual(period, self.proxy.count(":renew"))
        started = [thread.name for thread in set(threading.enumerate()) - threads]
        self.assertIn(started.count("lockstep-renewal"), (0, 1, 2))

    def test_one_request_renews_all_kinds(self):
        self.await_renewals([acquire() for acquire in acquires(self.client, self.name).values()])
        self.assertEqual(1, self.proxy.count(":renew"))

    def test_forced_release_ends_only_its_own_grant(self):
        forced, *others = self.locks(3)
        send("DELETE", f"/v1/locks/{forced.name}?force=true&reason=test")
        self.await_renewals(others)
        wait_until(lambda: forced.state is GrantState.LOST)

    def test_grants_are_renewed_alone_if_the_bulk_is_forbidden(self):
        grants, self.proxy.forbid = self.locks(3), "leases:renew"
        self.await_renewals(grants)
        self.assertEqual(1, self.proxy.count("leases:renew"))
        self.assertEqual(3, self.proxy.count("/locks/.*:renew"))

    def test_grants_are_renewed_alone_if_the_bulk_does_not_confirm_them(self):
        grants = self.locks(2)
        for old, new in [
            (b'"grants_held":1', b'"grants_held":0'),
            (b'"lost":[]', b'"lost":[],"lost_incomplete":true'),
        ]:
            self.proxy.rewrite = lambda _, body, old=old, new=new: body.replace(old, new)
            self.proxy.requests.clear()
            self.await_renewals(grants)
            self.assertEqual(2, self.proxy.count("/locks/.*:renew"), new)
