"""A guarded coroutine runs under its grant, or not at all."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

from support import BOUND, TTL, node_url
from test_aio import AioTestCase, until
from test_bodies import Awaitable, lazy_calls


def returning(call):
    async def wrapper(*arguments):
        return call(*arguments)

    return wrapper


class AioBodiesTest(AioTestCase):
    def setUp(self):
        super().setUp()
        self.aio = self.connect_aio(node_url())
        self.mutex = self.aio.mutex(self.name, ttl=TTL)
        self.election = self.aio.election(self.name, ttl=TTL)
        self.group = self.aio.shards(self.name, 1, ttl=TTL)

    async def test_body_that_would_run_later_is_refused(self):
        calls = lazy_calls(ran := [])
        with self.assertRaisesRegex(TypeError, "nobody has awaited"):
            await self.mutex(returning(calls.pop("coroutine")))()
        for call in [*calls.values(), *map(returning, calls.values())]:
            for run in (self.mutex(call)(), self.election.run(call), self.group.run(call)):
                with self.assertRaisesRegex(TypeError, "generator"):
                    await run
        self.assertEqual([], ran)

    async def test_grant_is_held_until_a_future_is_done(self):
        async def check():
            return await asyncio.to_thread(self.is_held)

        with ThreadPoolExecutor(1) as thread:
            self.assertTrue(await self.mutex(lambda: check())())
            self.assertTrue(await self.mutex(lambda: thread.submit(self.is_held))())
            for start in (lambda: asyncio.create_task(check()), lambda: thread.submit(bool, 1)):
                future = await self.mutex(returning(start))()
                self.assertTrue(future.done() and future.result())

    async def test_loss_cancels_a_returned_task(self):
        async def start():
            tasks.append(asyncio.create_task(asyncio.sleep(BOUND)))
            self.mutex.grant._blocking._timer.lose("a test")
            return tasks[0]

        tasks = []
        with self.assert_code("grant-lost"):
            await self.mutex(start)()
        self.assertTrue(tasks[0].cancelled())

    async def test_result_that_is_merely_awaitable_passes(self):
        self.assertIsInstance(await self.mutex(returning(Awaitable))(), Awaitable)

    async def test_leader_and_shard_await_a_further_coroutine(self):
        async def work(grant):
            grant.check()
            ran.append(grant)

        ran = []
        await self.election.run(returning(work))
        run = asyncio.create_task(self.group.run(returning(work)))
        await until(lambda: len(ran) >= 2)
        await self.cancel(run)

    async def test_blocking_mutex_refuses_and_cancels_a_task(self):
        task = asyncio.create_task(asyncio.sleep(0))
        self.assertRaisesRegex(TypeError, "lockstep.aio", self.ls.mutex(self.name)(lambda: task))
        await asyncio.wait([task])
        self.assertTrue(task.cancelled())
