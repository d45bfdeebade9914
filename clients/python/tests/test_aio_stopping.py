"""After a loss, the client cancels the work until it has ended."""

import asyncio
import contextlib
import dataclasses
import sys
import time
import unittest
from functools import partial
from unittest import mock

import lockstep
from lockstep.aio._children import unreached_children
from support import BOUND, TTL, node_url, send
from test_aio import AioTestCase, until


class Backlog(asyncio.Queue):
    """Is never empty, but fails the test in the end."""

    def __init__(self):
        super().__init__()
        self.end = time.monotonic() + BOUND

    async def get(self):
        assert time.monotonic() < self.end, "the work goes on"


async def consume(pauses):
    backlog = Backlog()
    while True:
        await asyncio.wait_for(backlog.get(), 5)
        # From Python 3.12 on, this wait_for never lets the loop run.
        for _ in range(pauses + (sys.version_info >= (3, 12))):
            await asyncio.sleep(0)


async def swallow(count):
    for _ in range(count):
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.sleep(BOUND)
            raise AssertionError("no cancellation came")


class StoppingTest(AioTestCase):
    def lose(self, grant):
        """Also skips the time in which the work may clean up."""
        timer = grant._blocking._timer
        timer.lose("a test")
        timer.expiry = dataclasses.replace(timer.expiry, ttl=0.4)

    async def assert_ends_after_a_loss(self, name, work):
        with self.assert_code("grant-lost", lockstep.GrantLostError):
            async with self.aio.lock(f"{self.name}-{name}", ttl=TTL) as grant:
                self.lose(grant)
                await work()

    async def test_blocks_that_consume_a_backlog_with_wait_for_end(self):
        blocks = (self.assert_ends_after_a_loss(n, partial(consume, n % 3)) for n in range(10))
        await asyncio.gather(*blocks)

    async def test_tasks_that_a_block_awaits_end(self):
        await self.assert_ends_after_a_loss("task", lambda: asyncio.create_task(consume(0)))
        await self.assert_ends_after_a_loss("gather", lambda: asyncio.gather(consume(0)))

    async def test_block_ends_in_a_generator_and_in_an_awaitable_object(self):
        async def items():
            yield await consume(0)

        async def read():
            async for _ in items():
                pass

        class Request:
            def __await__(self):
                return (yield from consume(0).__await__())

        await self.assert_ends_after_a_loss("generator", read)
        await self.assert_ends_after_a_loss("object", Request)

    @unittest.skipIf(sys.version_info < (3, 11), "Python 3.10 has no TaskGroup")
    async def test_children_of_a_task_group_end(self):
        async def work():
            async with asyncio.TaskGroup() as group:
                group.create_task(consume(0))
                group.create_task(swallow(3))

        await self.assert_ends_after_a_loss("group", work)

    async def test_shielded_task_goes_on(self):
        async def work():
            await swallow(1)
            await asyncio.shield(shielded)

        shielded = asyncio.create_task(asyncio.sleep(BOUND))
        await self.assert_ends_after_a_loss("shield", work)
        self.assertFalse(shielded.done())

    async def test_block_ends_although_the_search_for_children_fails(self):
        with mock.patch("lockstep.aio._children._waiter_of", side_effect=AttributeError):
            await self.assert_ends_after_a_loss("internals", partial(swallow, 3))

    async def test_search_leaves_the_tasks_that_the_work_does_not_await(self):
        class Node(asyncio.Future):
            pass

        async def await_it(future):
            await future

        async def other_work():
            if sys.version_info < (3, 11):
                await asyncio.wait_for(asyncio.Future(), BOUND)
            async with asyncio.TaskGroup() as group:
                group.create_task(asyncio.sleep(BOUND))

        other, failing, node = asyncio.create_task(other_work()), asyncio.Future(), Node()
        node._children = [other]
        gathered = asyncio.gather(other, failing)
        tasks = [asyncio.create_task(await_it(future)) for future in (gathered, node)]
        await asyncio.sleep(0)
        self.assertEqual([1, 0], [len(unreached_children([task])) for task in tasks])
        gathered.set_result(None)
        self.assertEqual([], unreached_children(tasks[:1]))

    async def test_block_is_logged_once_and_its_task_goes_on_unharmed(self):
        with self.assert_logged(f"{self.name}.* its work goes on") as lines:
            with self.assert_code("grant-lost"):
                async with self.aio.lock(self.name, ttl=TTL) as grant:
                    self.lose(grant)
                    await swallow(25)
                    await asyncio.sleep(BOUND)
            await asyncio.sleep(0.25)
        self.assertEqual(1, sum("goes on" in line for line in lines))
        self.assertEqual(0, getattr(asyncio.current_task(), "cancelling", int)())

    async def test_clean_up_after_a_sudden_loss_has_a_quarter_of_the_ttl(self):
        with self.assert_code("grant-lost"):
            async with self.aio.lock(self.name, ttl=TTL) as grant:
                grant._blocking._timer.lose("a test")
                await swallow(1)
                self.jumped += TTL / 8
                has_cleaned_up = await asyncio.sleep(0.25, True)
                self.jumped += TTL / 8
                await swallow(2)
        self.assertTrue(has_cleaned_up)

    @unittest.skipIf(sys.version_info < (3, 11), "Python 3.10 has no TaskGroup")
    async def test_children_of_a_group_around_the_block_go_on(self):
        async with asyncio.TaskGroup() as group:
            other = group.create_task(asyncio.sleep(BOUND))
            await self.assert_ends_after_a_loss("inner", partial(swallow, 3))
            self.assertTrue(other.cancel())

    async def test_close_cancels_a_block_once_and_renews_until_its_end(self):
        with self.assert_code("grant-in-doubt"):
            async with self.aio.lock(self.name, ttl=TTL) as grant:
                closing = asyncio.create_task(self.aio.close())
                await swallow(1)
                await closing
                for _ in range(3):
                    self.jumped += 0.5 * TTL
                    await until(lambda: grant.remaining > 0.6 * TTL)
        self.assertEqual((1.5 * TTL, set()), (self.jumped, self.leases()))

    async def test_doubt_cancels_only_once_until_the_loss(self):
        with self.assert_code("grant-lost"):
            async with self.aio.lock(self.name, ttl=TTL) as grant:
                self.cause_doubt()
                await swallow(1)
                await asyncio.sleep(0.25)
                self.jumped += TTL
                await swallow(2)
        self.assertIs(lockstep.GrantState.LOST, grant.state)

    @unittest.skipIf(sys.version_info < (3, 11), "Python 3.10 has neither")
    async def test_timeout_and_task_group_work_around_and_inside_the_block(self):
        with self.assertRaises(TimeoutError):
            async with asyncio.timeout(None) as timeout, asyncio.TaskGroup():
                with self.assert_code("grant-lost"):
                    async with self.aio.lock(self.name, ttl=TTL) as grant:
                        self.lose(grant)
                        await swallow(3)
                        async with asyncio.timeout(BOUND), asyncio.TaskGroup() as group:
                            group.create_task(asyncio.sleep(BOUND))
                timeout.reschedule(0)
                await asyncio.sleep(BOUND)

    async def test_shard_is_cancelled_once_for_a_move_and_then_until_its_task_ends(self):
        async def task(shard):
            if shard.number == 1 and not steps:
                steps.append("started")
                await swallow(1)
                await asyncio.sleep(0.25)
                send("DELETE", f"/v1/leases/{shard.lease_id}")
                await swallow(1)
                self.jumped += TTL / 4
                await swallow(15)
                steps.append("ended")
            await asyncio.Future()

        steps, group = [], self.connect_aio(node_url()).shards(self.name, 2, ttl=TTL)
        with self.assert_logged(f"{self.name}/1.* its work goes on"):
            run = asyncio.create_task(group.run(task))
            await until(lambda: steps)
            await group.resize(1, keep_tasks=True)
            await until(lambda: "ended" in steps)
            await self.cancel(run)
