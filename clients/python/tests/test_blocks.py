"""A with block runs only while its grant or lease is held."""

import contextlib
import multiprocessing
from concurrent.futures import ThreadPoolExecutor

import lockstep
from lockstep import GrantState
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, acquires, send, wait_until


class BlocksTest(LeasesTestCase):
    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.ls = self.connect(self.proxy.url)

    def each_kind(self):
        return (acquire() for acquire in acquires(self.ls, self.name).values())

    def enter(self, held):
        with held:
            self.fail(f"the block ran with {held}")

    def test_block_after_the_release_raises(self):
        for held in self.each_kind():
            with held:
                pass
            self.assertRaisesRegex(lockstep.GrantLostError, "released", self.enter, held)
            held.release()

    def test_block_after_the_loss_raises(self):
        self.proxy.refuse = ":renew"
        for held in self.each_kind():
            self.jumped += TTL
            with self.assert_code("grant-lost", lockstep.GrantLostError):
                self.enter(held)

    def test_block_in_doubt_raises_and_releases(self):
        self.proxy.refuse = ":renew"
        for held in self.each_kind():
            self.jumped += 0.8 * TTL
            with self.assert_code("grant-in-doubt", lockstep.GrantLostError):
                self.enter(held)
            self.assertEqual(GrantState.RELEASED, held.state)
        wait_until(lambda: not self.is_held())

    def test_block_is_told_to_stop_by_close_and_keeps_its_grant_until_its_end(self):
        def work(held):
            with self.assert_logged("stays held until its block ends"):
                client.close()
            for _ in range(3):
                self.jumped += 0.5 * TTL
                wait_until(lambda: held.remaining > 0.6 * TTL)
            self.assertTrue(held.stop.is_set())
            self.assertRaisesRegex(lockstep.GrantLostError, "client was closed", held.check)
            if isinstance(held, lockstep.Claim):
                held.complete()

        for kind in acquires(self.ls, self.name):
            client = self.connect(self.proxy.url)
            is_finite = kind in ("lock", "semaphore")
            ending = self.assert_code("grant-in-doubt") if is_finite else contextlib.nullcontext()
            with ending, acquires(client, self.name)[kind]() as held:
                work(held)
        client = self.connect(self.proxy.url)
        with self.assert_code("closed"):
            client.election(self.name, ttl=TTL).run(work)
        self.assertEqual(set(), self.leases())

    def test_loss_after_close_is_reported(self):
        with self.assert_code("grant-lost"), self.ls.lock(self.name, ttl=TTL) as grant:
            self.ls.close()
            send("DELETE", f"/v1/locks/{self.name}?force=true&reason=test")
            self.jumped += 0.5 * TTL
            wait_until(lambda: grant.state is GrantState.LOST)

    def test_second_block_raises_and_the_first_keeps_the_grant(self):
        for held in self.each_kind():
            with held, ThreadPoolExecutor(1) as thread:
                self.assertRaisesRegex(RuntimeError, "with block", self.enter, held)
                self.assertIsInstance(thread.submit(self.enter, held).exception(), RuntimeError)
                held.check()

    def test_period_is_not_done_if_its_work_was_told_to_stop(self):
        for doubt_ends in (False, True):
            self.proxy.refuse = ":renew"
            with (
                self.assert_code("grant-in-doubt", lockstep.GrantLostError),
                self.ls.once(self.name, period="1", ttl=TTL) as claim,
            ):
                self.jumped += 0.8 * TTL
                self.assertTrue(claim.stop.is_set())
                if doubt_ends:
                    self.proxy.refuse = None
                    wait_until(lambda claim=claim: claim.state is GrantState.HELD)
        self.ls.once(self.name, period="1", ttl=TTL).release()

    def test_finished_work_can_be_completed_in_doubt(self):
        self.proxy.refuse = ":renew"
        with self.ls.once(self.name, period="1", ttl=TTL) as claim:
            self.jumped += 0.8 * TTL
            claim.complete()
        with self.assert_code("period-done"):
            self.ls.once(self.name, period="1", ttl=TTL)

    def test_claim_cannot_be_completed_while_its_release_is_open(self):
        claim = self.ls.once(self.name, period="1", ttl=TTL)
        self.proxy.refuse = "^DELETE"
        with ThreadPoolExecutor(1) as thread:
            thread.submit(claim.release)
            wait_until(lambda: self.proxy.count("^DELETE"))
            try:
                self.assertRaisesRegex(lockstep.GrantLostError, "released", claim.complete)
            finally:
                self.proxy.refuse = None

    def test_block_in_a_forked_process_raises_and_the_parent_keeps_the_grant(self):
        def child():
            self.assertRaisesRegex(lockstep.GrantLostError, "parent", self.enter, grant)
            self.assertTrue(stop.is_set())
            self.ls.close()

        grant = self.ls.lock(self.name, ttl=TTL)
        stop = grant.stop
        process = multiprocessing.get_context("fork").Process(target=child)
        process.start()
        process.join(BOUND)
        self.assertEqual(0, process.exitcode)
        with grant:
            self.assertTrue(self.is_held())
