"""Many waiting tasks, and a process that can start no thread."""

import asyncio
import math
import threading
from unittest import mock

import lockstep
from lockstep import GrantState
from shortage import no_threads
from support import BOUND, TTL, node_url
from test_aio import AioTestCase, until
from test_waiting_room import queued


class ManyWaitersTest(AioTestCase):
    def setUp(self):
        super().setUp()
        self.aio = self.connect_aio(node_url())
        self.room = self.aio._blocking._leases.room

    def wait(self, wait=math.inf):
        return asyncio.create_task(self.aio.lock(self.name, wait=wait, ttl=TTL))

    async def test_tasks_queue_without_threads_and_hold_up_no_other_lock(self):
        threads = threading.active_count()
        async with self.aio.lock(self.name, ttl=TTL):
            waits = [self.wait() for _ in range(1500)]
            await until(lambda: self.waiters() == 32)
            self.assertEqual(1500 - 32, queued(self.room))
            self.assertLess(threading.active_count(), threads + 100)
            await (await self.aio.lock(f"{self.name}-other", wait=BOUND)).release()
            with self.assert_code("lock-held", lockstep.BusyError):
                await self.wait(0.01)
            for wait in waits:
                wait.cancel()
            await asyncio.wait(waits)
            await until(lambda: not self.room._lines and self.waiters() == 0)

    @mock.patch("lockstep._waiting_room._PER_LINE_MAX", 1)
    async def test_tasks_get_the_lock_in_order(self):
        async def use(number):
            async with mutex:
                order.append(number)

        mutex, order = self.aio.mutex(self.name, ttl=TTL), []
        async with mutex:
            uses = asyncio.gather(*map(use, range(10)))
            await until(lambda: self.waiters() == 1)
        await uses
        self.assertEqual(list(range(10)), order)

    @mock.patch("lockstep._waiting_room._PER_LINE_MAX", 1)
    async def test_close_ends_the_queued_tasks(self):
        with self.ls.lock(self.name, ttl=TTL):
            waits = asyncio.gather(self.wait(), self.wait(), return_exceptions=True)
            await until(lambda: self.waiters() == 1)
            await self.aio.close()
            self.assertEqual(["closed"] * 2, [error.code for error in await waits])


class NoThreadsTest(AioTestCase):
    async def test_calls_fail_but_close_works(self):
        with no_threads():
            for call in (self.aio.kv.get("a"), self.aio.lock("a"), self.aio.lock("a", wait=1)):
                with self.assert_code("no-resources", lockstep.UnavailableError):
                    await call
            self.assertEqual({}, self.aio._blocking._leases.room._lines)
            await self.aio.close()
        with self.assert_code("closed"):
            await self.aio.kv.get("a")

    async def test_block_is_cancelled_and_released(self):
        grant, doubted = await self.aio.lock(self.name, ttl=TTL), asyncio.Event()
        grant.on_doubt(doubted.set)
        with no_threads(), self.assert_code("grant-in-doubt"):
            async with grant:
                await self.aio.kv.put(self.name, "", if_held=grant)
                self.cause_doubt()
                await asyncio.sleep(BOUND)
        self.assertEqual((GrantState.RELEASED, set()), (grant.state, self.leases()))
        self.assertTrue(doubted.is_set())

    async def test_release_does_not_block_the_loop(self):
        def hold_release_until_the_loop_runs(line):
            if ":release" in line:
                has_run = threading.Event()
                loop.call_soon_threadsafe(has_run.set)
                loop_has_run.add(has_run.wait(BOUND))

        loop, loop_has_run = asyncio.get_running_loop(), set()
        grant = await self.aio.lock(self.name, ttl=TTL)
        self.proxy.intercept = hold_release_until_the_loop_runs
        with no_threads():
            await grant.release()
        self.assertEqual({True}, loop_has_run, "the loop must run while the release is in flight")
        self.assertIs(GrantState.RELEASED, grant.state)

    async def test_campaign_and_worker_wait_for_threads(self):
        async def work(grant):
            started.append(grant)

        self.aio = self.connect_aio(node_url())
        started, log = [], self.aio._blocking._api.log
        with no_threads(), mock.patch.object(log, "warning") as warning:
            leader = asyncio.create_task(self.aio.election(self.name, ttl=TTL).run(work))
            worker = asyncio.create_task(self.aio.shards(self.name, 1, ttl=TTL).run(work))
            await until(lambda: len({call.args[0] for call in warning.call_args_list}) == 2)
        await leader
        await until(lambda: any(isinstance(grant, lockstep.Shard) for grant in started))
        await self.cancel(worker)
