"""A block that has seen its stop does not end as if its work were done."""

import asyncio
import contextlib
import threading

import lockstep
import lockstep.aio
from lockstep import GrantState
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, acquires, node_url, send, wait_until


def catches_check(grant):
    with contextlib.suppress(lockstep.GrantLostError):
        grant.check()
        return False
    return True


def awaits_callback(grant):
    told = threading.Event()
    grant.on_doubt(told.set)
    return told.wait(BOUND)


LOOKS = (
    lambda grant: grant.stop.is_set(),
    lambda grant: grant.stop.wait(BOUND),
    catches_check,
    awaits_callback,
)


class StoppedBlocksTest(LeasesTestCase):
    def limited_blocks(self):
        yield self.ls.lock(self.name, ttl=TTL, max_hold=60)
        yield self.ls.semaphore(self.name, limit=1, ttl=TTL, max_hold=60)
        yield self.ls.mutex(self.name, ttl=TTL, max_hold=60)

    def test_block_that_has_seen_the_stop_of_max_hold_raises_and_releases(self):
        for look in LOOKS:
            for block in self.limited_blocks():
                with self.assert_code("grant-in-doubt") as raised, block as grant:
                    self.jumped += 60
                    self.assertTrue(look(grant))
                self.assertIn("max_hold", raised.exception.message)
                self.assertEqual(set(), self.leases())

    def test_block_that_has_seen_the_stop_of_close_raises(self):
        for kind in ("lock", "semaphore"):
            client = self.connect(node_url())
            with (
                self.assertRaisesRegex(lockstep.GrantLostError, "client was closed"),
                acquires(client, self.name)[kind]() as grant,
            ):
                client.close()
                self.assertTrue(grant.stop.is_set())
        self.assertEqual(set(), self.leases())

    def test_block_that_has_seen_a_doubt_raises_also_after_a_renewal(self):
        proxy = Proxy(self)
        for kind in ("lock", "election"):
            acquire = acquires(self.connect(proxy.url), self.name)[kind]
            with self.assert_code("grant-in-doubt"), acquire() as grant:
                proxy.refuse = ":renew"
                self.jumped += 0.8 * TTL
                self.assertTrue(grant.stop.is_set())
                proxy.refuse = None
                wait_until(lambda grant=grant: grant.state is GrantState.HELD)

    def test_work_that_ends_without_a_look_at_the_stop_gets_no_error(self):
        for block in self.limited_blocks():
            with block as grant:
                self.assertFalse(grant.stop.is_set())
                self.jumped += 60
                self.assertEqual(GrantState.IN_DOUBT, grant.state)

    def test_release_in_the_block_declares_the_work_finished(self):
        with self.ls.lock(self.name, ttl=TTL, max_hold=60) as grant:
            self.jumped += 60
            self.assertTrue(grant.stop.is_set())
            grant.release()

    def test_loop_of_a_leader_ends_without_an_error_at_close(self):
        with self.ls.election(self.name, ttl=TTL).campaign() as leadership:
            self.ls.close()
            self.assertTrue(leadership.stop.is_set())

    def test_own_cancel_causes_no_error(self):
        cancel = threading.Event()
        with self.ls.lock(self.name, ttl=TTL, cancel=cancel) as grant:
            cancel.set()
            self.assertTrue(grant.stop.is_set())

    def test_asyncio_block_that_catches_check_and_never_awaits_raises(self):
        async def main():
            async with (
                lockstep.aio.connect(node_url(), timeout=BOUND) as ls,
                ls.lock(self.name, ttl=TTL, max_hold=2) as grant,
            ):
                wait_until(lambda: catches_check(grant))

        with self.assert_code("grant-in-doubt"):
            asyncio.run(main())


class NestedBlocksTest(LeasesTestCase):
    def inner(self, client=None):
        return (client or self.ls).lock(f"{self.name}/inner", ttl=TTL)

    def lose(self, grant):
        send("DELETE", f"/v1/locks/{self.name}?force=true&reason=test")
        with self.assert_code("stale-token"):
            self.ls.kv.put(self.name, "late", if_held=grant)

    def test_inner_block_does_not_run_after_the_outer_loss(self):
        ran = []
        with self.assert_code("grant-lost"), self.ls.lock(self.name, ttl=TTL) as outer:
            self.lose(outer)
            with self.inner(self.connect(node_url())):
                ran.append("with another client")
            with self.inner():
                ran.append("nested")
        with self.inner(self.connect(node_url())):
            ran.append("afterwards")
        self.assertEqual(["with another client", "afterwards"], ran)

    def test_completed_claim_does_not_stop_an_inner_block(self):
        with self.ls.once(self.name, period="before", ttl=TTL) as claim:
            claim.complete()
            with self.inner() as inner:
                self.assertFalse(catches_check(inner))
        with self.ls.once(self.name, period="inside", ttl=TTL) as claim, self.inner() as inner:
            claim.complete()
            self.assertFalse(catches_check(inner) or inner.stop.is_set())

    def test_outer_doubt_stops_the_inner_block(self):
        for outer in (
            lambda: self.ls.lock(self.name, ttl=TTL, max_hold=60),
            lambda: self.ls.once(self.name, period="1", ttl=TTL, max_hold=60),
        ):
            with (
                self.assertRaisesRegex(lockstep.GrantLostError, "max_hold"),
                outer(),
                self.inner() as inner,
            ):
                self.jumped += 60
                self.assertTrue(inner.stop.is_set())
                self.assertTrue(catches_check(inner))

    def test_inner_block_can_clean_up_while_the_outer_grant_is_in_doubt(self):
        with (
            self.assert_code("grant-in-doubt"),
            self.ls.lock(self.name, ttl=TTL, max_hold=60) as outer,
        ):
            self.jumped += 60
            self.assertTrue(outer.stop.is_set())
            with self.inner() as inner:
                self.ls.kv.put(self.name, "checkpoint", if_held=inner)
        self.assertEqual("checkpoint", self.ls.kv.get(self.name).text)
