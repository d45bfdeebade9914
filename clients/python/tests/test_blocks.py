"""A with block runs only while its grant or lease is held."""

import multiprocessing
from concurrent.futures import ThreadPoolExecutor

import lockstep
from lockstep import GrantState
from proxy import Proxy
from support import BOUND, TTL, NodeTestCase, acquires, wait_until


class BlocksTest(NodeTestCase):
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

    def test_second_block_raises_and_the_first_keeps_the_grant(self):
        for held in self.each_kind():
            with held, ThreadPoolExecutor(1) as thread:
                self.assertRaisesRegex(RuntimeError, "with block", self.enter, held)
                self.assertIsInstance(thread.submit(self.enter, held).exception(), RuntimeError)
                held.check()

    def test_block_in_a_forked_process_raises_and_the_parent_keeps_the_grant(self):
        def child():
            self.assertRaisesRegex(lockstep.GrantLostError, "parent", self.enter, grant)
            self.ls.close()

        grant = self.ls.lock(self.name, ttl=TTL)
        process = multiprocessing.get_context("fork").Process(target=child)
        process.start()
        process.join(BOUND)
        self.assertEqual(0, process.exitcode)
        with grant:
            self.assertTrue(self.is_held())
