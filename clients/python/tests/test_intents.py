"""The client names only the grants that certainly enclose a wait, and limits a hold."""

import asyncio
import contextvars
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import lockstep
import lockstep.aio
from support import BOUND, TTL, NodeTestCase, node_url, send, wait_until


class IntentsTest(NodeTestCase):
    def setUp(self):
        super().setUp()
        self.lock = partial(self.ls.lock, self.name, wait=BOUND, ttl=TTL, fail_on_deadlock=True)

    def await_search(self):
        """A later deadlock shows that the node has examined the waiter."""
        wait_until(lambda: self.waiters() == 1)
        with self.ls.lock(self.name + "2"), self.assert_code("deadlock"):
            self.ls.lock(self.name + "2", wait=BOUND, fail_on_deadlock=True)
        self.assertEqual(1, self.waiters())

    def test_wait_inside_a_block_or_a_mutex_is_a_deadlock(self):
        mutex = self.ls.mutex(self.name)
        with self.lock(), self.assert_code("deadlock"):
            self.lock()
        with mutex, self.assert_code("deadlock"):
            self.lock()
        with self.assert_code("deadlock"):
            mutex(lambda: self.lock())()
        mutex.acquire()
        with self.assert_code("deadlock"):
            self.lock()
        mutex.release()

    def test_thread_with_a_copy_of_the_context_is_independent(self):
        with ThreadPoolExecutor(1) as pool:
            with self.lock():
                other = pool.submit(contextvars.copy_context().run, self.lock)
                self.await_search()
            other.result().release()

    def test_block_of_a_suspended_generator_does_not_enclose_its_thread(self):
        def dependency():
            with self.lock():
                yield

        with ThreadPoolExecutor(1) as pool:
            generator = dependency()
            pool.submit(next, generator).result()
            other = pool.submit(self.lock)
            self.await_search()
            generator.close()
            other.result().release()

    def test_async_block_encloses_only_its_own_task(self):
        async def main():
            async with lockstep.aio.connect(node_url()) as ls:
                lock = partial(ls.lock, self.name, wait=BOUND, fail_on_deadlock=True)
                async with lock():
                    other = asyncio.create_task(lock())
                    await asyncio.to_thread(self.await_search)
                    with self.assert_code("deadlock"):
                        await lock()
                await (await other).release()
                with self.assert_code("grant-in-doubt", lockstep.GrantLostError):
                    async with lock(max_hold=0.2):
                        await asyncio.Event().wait()

        asyncio.run(main())
        self.assertFalse(self.is_held())

    def test_grant_past_its_limit_stays_in_doubt_and_is_reported(self):
        grant = self.lock(max_hold=0.05)
        self.assertTrue(grant.stop.wait(BOUND))
        self.jumped += TTL / 2
        wait_until(lambda: grant.remaining > TTL / 2)
        self.assertRaisesRegex(lockstep.GrantLostError, "max_hold", grant.check)
        wait_until(lambda: send("GET", f"/v1/lock-reports/problems?name={self.name}")["items"])
        grant.release()

    def test_limit_out_of_range_is_refused(self):
        for limit in (0, -1, 1e9, float("inf")):
            self.assertRaisesRegex(ValueError, "max_hold", self.lock, max_hold=limit)
