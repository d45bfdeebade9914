"""Workers in lockstep.aio."""

import asyncio
import contextvars
import os
import subprocess
import sys
import threading

from lockstep import Shard
from support import BOUND, TTL, node_url, send, wait_until
from test_aio import AioTestCase, until

WORKER = """
import asyncio, lockstep.aio, signal, sys
signal.signal(signal.SIGTERM, signal.default_int_handler)
ls = lockstep.aio.connect(timeout=60)
async def task(shard):
    try:
        asyncio.get_running_loop().call_soon(signal.raise_signal, signal.SIGTERM)
        await asyncio.Future()
    finally:
        await asyncio.sleep(0.2)
        await ls.kv.put(sys.argv[1], "checkpoint", if_held=shard)
asyncio.run(ls.shards(sys.argv[1], 1, ttl=600).run(task))
"""


class AioShardsTest(AioTestCase):
    def setUp(self) -> None:
        super().setUp()
        self.aio = self.connect_aio(node_url())
        self.running: set[Shard] = set()
        self.stopping, self.may_return = asyncio.Event(), asyncio.Event()

    async def task(self, shard: Shard) -> None:
        self.running.add(shard)
        try:
            await asyncio.Future()
        finally:
            self.stopping.set()
            await self.may_return.wait()
            self.running.remove(shard)

    def start(self, count: int) -> asyncio.Task[None]:
        self.addCleanup(self.may_return.set)
        return asyncio.create_task(self.aio.shards(self.name, count, ttl=TTL).run(self.task))

    async def cancel(self, run: asyncio.Task[None]) -> None:
        run.cancel()
        await asyncio.wait([run], timeout=BOUND)
        self.assertTrue(run.cancelled())

    async def test_many_shards_need_no_threads_and_are_all_released(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        threads, group = threading.active_count(), self.ls.shards(self.name)
        run = self.start(1500)
        await until(lambda: len(self.running) == 1500)
        self.assertLess(threading.active_count(), threads + 20)
        await self.aio.shards(self.name).resize(1, keep_tasks=True)
        await self.stopping.wait()
        self.may_return.set()
        await until(lambda: len(group.status().shards) == 1)
        self.assertEqual([0], [shard.number for shard in self.running])
        await self.cancel(run)
        self.assertEqual(set(), self.running)

    async def test_resize_stops_all_tasks_before_one_gets_the_new_count(self) -> None:
        run = self.start(2)
        await until(lambda: len(self.running) == 2)
        await self.aio.shards(self.name).resize(3)
        await until(lambda: all(shard.stop.is_set() for shard in self.running))
        self.assertEqual([2, 2], [shard.count for shard in self.running])
        self.may_return.set()
        await until(lambda: [shard.count for shard in self.running] == [3, 3, 3])
        await self.cancel(run)

    async def test_group_is_read_and_drains_on_after_a_cancelled_wait(self) -> None:
        run, group = self.start(1), self.aio.shards(self.name)
        await until(lambda: self.running)
        (shard,) = self.running
        await self.aio.kv.guarded_by(shard).put(self.name, "")
        self.assertRegex(await self.aio.signed_grant(shard), r".+\..+\..+")
        self.assertEqual("acquired", (await group.history()).entries[-1].type)
        wait = asyncio.create_task(group.drain_and_wait(shard.worker, wait=TTL))
        await until(lambda: self.ls.shards(self.name).status().draining)
        await self.cancel(wait)
        self.assertEqual([1], [each.draining async for each in self.aio.shard_groups(self.name)])
        self.may_return.set()
        await self.cancel(run)

    async def test_shard_is_held_until_its_task_ends_after_two_cancellations(self) -> None:
        run = self.start(1)
        await until(lambda: self.running)
        run.cancel()
        await self.stopping.wait()
        await self.aio.kv.put(self.name, "first", if_held=next(iter(self.running)))
        self.assertFalse(run.done())
        await self.cancel(run)
        await self.aio.kv.put(self.name, "second", if_held=next(iter(self.running)))
        self.may_return.set()
        await until(lambda: not self.leases())
        self.assertEqual(set(), self.running)

    async def test_lost_lease_cancels_the_clean_up_of_a_moving_shard(self) -> None:
        async def task(shard: Shard) -> None:
            try:
                await self.task(shard)
            finally:
                ended.append(shard.number)

        ended: list[int] = []
        self.addCleanup(self.may_return.set)
        group = self.aio.shards(self.name, 2, ttl=TTL)
        run = asyncio.create_task(group.run(task))
        await until(lambda: len(self.running) == 2)
        await group.resize(1, keep_tasks=True)
        await self.stopping.wait()
        send("DELETE", f"/v1/leases/{next(iter(self.running)).lease_id}")
        await until(lambda: ended == [1])
        self.may_return.set()
        await self.cancel(run)

    async def test_cancellation_during_the_start_leaves_nothing(self) -> None:
        self.may_return.set()
        for delay in (0, 0.0001, 0.001, 0.002, 0.004, 0.008, 0.016):
            run = self.start(2)
            await asyncio.sleep(delay)
            await self.cancel(run)
            self.assertEqual(set(), self.running)
        await until(lambda: not self.leases())

    async def test_task_has_the_context_of_run_and_its_system_exit_ends_run(self) -> None:
        async def task(_: Shard) -> None:
            sys.exit(variable.get("missing"))

        variable = contextvars.ContextVar[str]("variable")
        variable.set("inherited")
        with self.assertRaisesRegex(SystemExit, "inherited"):
            await self.aio.shards(self.name, 1, ttl=TTL).run(task)

    async def test_plain_function_is_refused(self) -> None:
        with self.assertRaisesRegex(TypeError, "Give a coroutine function"):
            await self.aio.shards(self.name, 1, ttl=TTL).run(lambda _: None)

    def test_interrupted_program_writes_its_checkpoint_and_leaves(self) -> None:
        program = subprocess.run(
            [sys.executable, "-c", WORKER, self.name],
            env={**os.environ, "LOCKSTEP_ENDPOINTS": node_url()},
            capture_output=True,
            text=True,
            timeout=BOUND,
        )
        self.assertTrue(program.stderr.endswith("KeyboardInterrupt\n"), program.stderr)
        self.assertEqual("checkpoint", self.ls.kv.get(self.name).text)
        wait_until(lambda: not self.leases())
