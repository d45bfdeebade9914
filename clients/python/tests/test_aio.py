"""Cancellation, doubt and blocked loops in lockstep.aio. The conformance suite has the faults."""

import asyncio
import contextlib
import dataclasses
import gc
import inspect
import itertools
import math
import os
import subprocess
import sys
import unittest
from collections.abc import Callable
from unittest import mock

import lockstep
import lockstep.aio
from lockstep import GrantState
from lockstep._settings import read_settings
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, acquires, node_url, wait_until

WAITER = """
import asyncio, lockstep.aio, signal, sys
signal.signal(signal.SIGTERM, signal.default_int_handler)
async def main():
    await lockstep.aio.connect(timeout=60).lock(sys.argv[1], wait=600, ttl=600)
asyncio.run(main())
"""


async def until(condition: Callable[[], object]) -> None:
    await asyncio.to_thread(wait_until, condition)


class AioTestCase(LeasesTestCase, unittest.IsolatedAsyncioTestCase):
    """The clients have only two threads for short calls."""

    def setUp(self):
        super().setUp()
        self.proxy = Proxy(self)
        self.aio = self.connect_aio(self.proxy.url)

    def connect_aio(self, url: str) -> lockstep.aio.Client:
        settings = read_settings({}, url, timeout=3 * BOUND)
        with mock.patch("lockstep.aio._threads.CALLS_MAX", 2):
            client = lockstep.aio.Client(
                dataclasses.replace(settings, clock=lambda: settings.clock() + self.jumped)
            )
        self.addAsyncCleanup(client.close)
        return client

    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)

    def cause_doubt(self) -> None:
        self.proxy.refuse = ":renew"
        self.jumped += 0.8 * TTL

    async def cancel(self, task: asyncio.Task) -> None:
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task


class CancellationTest(AioTestCase):
    async def test_cancellation_at_each_await_leaves_nothing(self):
        async def use(acquire: Callable[[], lockstep.aio.Opening]) -> None:
            async with acquire():
                await asyncio.sleep(0)

        async def cancel_at(place: int, has_result: bool, acquire) -> bool:
            """Drives the coroutine by hand. Returns False if it ends before the place."""
            coroutine = use(acquire)
            try:
                for step in range(place + 1):
                    awaited = coroutine.send(None)
                    if awaited and (step < place or has_result):
                        await asyncio.wait([awaited])
            except StopIteration:
                return False
            with self.assertRaises(asyncio.CancelledError):
                awaited = coroutine.throw(asyncio.CancelledError())
                while True:
                    await asyncio.wait([awaited])
                    awaited = coroutine.send(None)
            return True

        names = (f"{self.name}-{number}" for number in itertools.count())
        kinds = [*acquires(self.aio, self.name), "registration"]
        for kind, has_result in itertools.product(kinds, (False, True)):
            for place in itertools.count():
                calls = acquires(self.aio, name := next(names))
                calls["registration"] = lambda name=name: self.aio.register(name, "", ttl=TTL)
                if not await cancel_at(place, has_result, calls[kind]):
                    self.assertEqual(3, place)
                    break
        await asyncio.to_thread(self.aio._threads.await_abandoned, math.inf)
        await until(lambda: not self.leases())

    async def test_cancelled_wait_leaves_the_queue(self):
        with self.ls.lock(self.name, ttl=TTL):
            task = asyncio.create_task(self.aio.lock(self.name, wait=math.inf, ttl=TTL))
            await until(lambda: self.waiters() == 1)
            await self.cancel(task)
            await until(lambda: self.waiters() == 0)

    async def test_cancelled_write_makes_no_further_attempt(self):
        self.proxy.refuse = "^PUT"
        task = asyncio.create_task(self.aio.kv.put(self.name, ""))
        await until(lambda: self.proxy.requests)
        await self.cancel(task)
        await asyncio.to_thread(self.aio._threads.await_abandoned, math.inf)
        self.proxy.refuse = None
        self.assertIsNone(await self.aio.kv.get(self.name))

    async def test_cancelled_release_is_finished_and_allows_no_block(self):
        grant, self.proxy.refuse = await self.aio.lock(self.name, ttl=TTL), ":release"
        task = asyncio.create_task(grant.release())
        await asyncio.sleep(0)
        await self.cancel(task)
        with self.assertRaisesRegex(lockstep.GrantLostError, "released"):
            await grant.__aenter__()
        self.proxy.refuse = None
        await until(lambda: not self.is_held())

    async def test_cancelled_iteration_loses_no_event(self):
        async with self.connect_aio(node_url()).watch(self.name) as watch:
            task = asyncio.ensure_future(anext(watch))
            await asyncio.sleep(0)
            with self.assertRaisesRegex(RuntimeError, "Another task"):
                await anext(watch)
            revisions = [self.ls.kv.put(self.name, "") for _ in range(2)]
            await self.cancel(task)
            self.assertEqual(revisions, [(await anext(watch)).revision for _ in range(2)])
        self.assertEqual([], [event async for event in watch])

    async def test_program_that_ends_after_an_interrupt_leaves_the_queue(self):
        variables = {**os.environ, "LOCKSTEP_ENDPOINTS": self.proxy.url}
        command = [sys.executable, "-c", WAITER, self.name]
        with (
            self.ls.lock(self.name, ttl=TTL),
            subprocess.Popen(command, env=variables, stderr=subprocess.PIPE) as process,
        ):
            wait_until(lambda: self.waiters() == 1)
            process.terminate()
            self.assertIn(b"KeyboardInterrupt", process.communicate(timeout=BOUND)[1])
            wait_until(lambda: self.waiters() == 0)


class DoubtTest(AioTestCase):
    async def test_doubt_cancels_the_block_of_each_kind_and_not_its_task(self):
        for acquire in acquires(self.aio, self.name).values():
            with self.assert_code("grant-in-doubt", lockstep.GrantLostError):
                async with acquire():
                    self.cause_doubt()
                    await asyncio.sleep(BOUND)
            self.assertEqual(set(), self.leases())

    async def test_block_that_suppresses_the_cancellation_does_not_count_as_done(self):
        for kind in ("lock", "once", "once"):
            with self.assert_code("grant-in-doubt"):
                async with acquires(self.aio, self.name)[kind]():
                    self.cause_doubt()
                    with contextlib.suppress(asyncio.CancelledError):
                        await asyncio.sleep(BOUND)

    async def test_inner_block_does_not_swallow_the_cancellation_of_the_outer(self):
        with self.assert_code("grant-in-doubt"):
            async with self.aio.lock(self.name, ttl=TTL) as outer:
                with contextlib.suppress(lockstep.GrantLostError):
                    async with self.aio.lock(f"{self.name}-2", ttl=TTL) as inner:
                        self.cause_doubt()
                        # Both cancellations reach the task as one exception.
                        outer._block._cancel()
                        inner._block._cancel()
                        await asyncio.sleep(BOUND)
                self.fail("the outer block went on in doubt")

    @unittest.skipIf(sys.version_info < (3, 11), "Python 3.10 does not count cancellations")
    async def test_cancellation_by_the_program_wins_over_doubt(self):
        async def use() -> None:
            async with self.aio.lock(self.name, ttl=TTL):
                self.cause_doubt()
                try:
                    await asyncio.sleep(BOUND)
                finally:
                    asyncio.current_task().cancel()
                    await asyncio.sleep(0)

        with self.assertRaises(asyncio.CancelledError):
            await asyncio.create_task(use())

    async def test_blocked_loop_keeps_its_grant_and_sees_its_loss_at_once(self):
        with self.assert_code("grant-lost"):
            async with self.aio.lock(self.name, ttl=TTL) as grant:
                for _ in range(3):
                    self.jumped += 0.5 * TTL
                    wait_until(lambda: grant.remaining > 0.6 * TTL)
                self.proxy.refuse = ":renew"
                self.jumped += TTL
                state = grant.state
        self.assertIs(GrantState.LOST, state)

    async def test_leader_campaigns_again_after_doubt(self):
        tokens = []

        async def work(leadership: lockstep.aio.Leadership) -> None:
            tokens.append(leadership.token)
            if len(tokens) == 1:
                self.cause_doubt()
                await asyncio.sleep(BOUND)
            await leadership.proclaim("ready")

        await self.aio.election(self.name, ttl=TTL).run(work)
        self.assertEqual((2, set()), (len(set(tokens)), self.leases()))

    @unittest.skipIf(sys.version_info < (3, 11), "a task does not count its cancellations")
    async def test_cancelled_leader_in_doubt_does_not_campaign_again(self):
        async def work(leadership: lockstep.aio.Leadership) -> None:
            self.cause_doubt()
            try:
                await asyncio.sleep(BOUND)
            except asyncio.CancelledError:
                run.cancel()
                try:
                    await asyncio.sleep(BOUND)
                finally:
                    raise lockstep.LockstepError("stale-token", "A guarded write has failed.")

        run = asyncio.ensure_future(self.aio.election(self.name, ttl=TTL).run(work))
        await asyncio.wait([run], timeout=BOUND)
        self.assertTrue(run.cancelled())


class CallsTest(AioTestCase):
    async def test_many_waits_hold_up_neither_calls_nor_releases(self):
        mutex = self.aio.mutex(self.name, ttl=TTL)

        @mutex
        async def increment() -> None:
            count = await self.aio.kv.get(self.name)
            await self.aio.kv.put(self.name, str(int(count.text) + 1), if_held=mutex.grant)

        async with mutex:
            waits = asyncio.gather(*(increment() for _ in range(6)))
            await until(lambda: self.waiters() == 6)
            await self.aio.kv.put(self.name, "0")
            with self.assertRaisesRegex(RuntimeError, "already holds"):
                await increment()
        await waits
        self.assertEqual("6", (await self.aio.kv.get(self.name)).text)

    async def test_timeout_of_a_call_includes_its_time_in_the_queue(self):
        self.proxy.refuse = "."
        calls = [asyncio.create_task(self.aio.kv.get(self.name)) for _ in range(6)]
        await asyncio.sleep(0)
        self.jumped += 3 * BOUND
        errors = await asyncio.wait_for(asyncio.gather(*calls, return_exceptions=True), BOUND)
        self.assertEqual({lockstep.UnavailableError}, set(map(type, errors)))

    async def test_generator_that_another_task_closes_releases_its_mutex(self):
        async def generate():
            async with self.aio.mutex(self.name, ttl=TTL):
                yield

        generator = generate()
        await anext(generator)
        await asyncio.ensure_future(generator.aclose())
        await until(lambda: not self.is_held())

    async def test_generators_that_share_a_mutex_release_their_own_grants_in_any_task(self):
        async def generate():
            async with mutex as grant:
                yield grant

        mutex = self.aio.mutex(self.name, ttl=TTL, shared=True)
        generators = [generate() for _ in range(3)]
        grants = await asyncio.gather(*map(anext, generators))
        for generator, grant in zip(generators, grants, strict=True):
            grant.check()
            await anext(generator, None)
        self.assertFalse(self.is_held())

    async def test_listeners_run_on_the_loop(self):
        events, self.aio = asyncio.Queue(), self.connect_aio(node_url())
        async with self.aio.cache(self.name) as cache, self.aio.lease(TTL) as lease:
            cache.add_listener(events.put)
            revision = await self.aio.kv.put(self.name, "a", lease=lease)
            self.assertTrue(await cache.await_revision(revision, BOUND))
            self.assertEqual([item async for item in self.aio.kv.items(self.name)], cache.items())
            self.assertIsInstance(await events.get(), lockstep.State)
            self.assertEqual(revision, (await events.get()).revision)

    async def test_dropped_grant_is_logged_with_the_place_in_the_program(self):
        line = inspect.currentframe().f_lineno + 2
        with self.assert_logged(f"no reference.*test_aio.py:{line}"):
            await self.aio.lock(self.name, ttl=TTL)
            gc.collect()

    def test_each_class_has_the_methods_of_the_blocking_one(self):
        only_blocking = {"stop", "acquire", "release", "locked"}
        for name in set(lockstep.aio.__all__) & set(lockstep.__all__) - {"connect"}:
            ours, theirs = (
                {member for member in dir(getattr(package, name)) if member[0] != "_"}
                for package in (lockstep.aio, lockstep)
            )
            self.assertLessEqual(theirs - ours, only_blocking, name)
