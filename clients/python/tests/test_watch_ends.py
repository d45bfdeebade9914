"""A watch that opens during an outage or in the future, and the listeners and end of a cache."""

import asyncio
import queue
from unittest import mock

import lockstep
from support import BOUND, TTL, ScriptedNode, TestCase, node_url
from test_aio import AioTestCase, until

OUTAGE = (503, {"code": "no-leader", "outcome": "not_applied"})
SYNCED = (200, {"event": "synced", "revision": 7})
FORBIDDEN = (403, {"code": "forbidden"})


class ScriptedWatchTest(TestCase):
    def test_lazy_watch_waits_out_an_outage_that_outlasts_the_timeout(self) -> None:
        def let_call_time_out(*_: object) -> None:
            self.jumped += 1000

        node = ScriptedNode(self, OUTAGE, OUTAGE, SYNCED)
        ls = self.connect(node.url)
        with mock.patch("lockstep._call.Call._move_on", let_call_time_out):
            self.assertRaises(lockstep.UnavailableError, ls.watch, "k", initial=True)
            with ls.watch("k", initial=True, lazy=True) as watch:
                self.assertEqual(1, len(node.requests))
                self.assertEqual(lockstep.State(7, ()), next(watch))

    def test_lazy_watch_needs_a_start_and_raises_a_refusal_in_the_iteration(self) -> None:
        ls = self.connect(ScriptedNode(self, FORBIDDEN).url)
        self.assertRaises(ValueError, ls.watch, "k", lazy=True)
        watch = ls.watch("k", from_revision=1, lazy=True)
        with self.assert_code("forbidden"):
            next(watch)
        ls.close()
        with self.assert_code("closed"):
            ls.watch("k", initial=True, lazy=True)

    def test_revision_beyond_the_next_one_causes_a_reset(self) -> None:
        ls = self.connect(node_url())
        revision = ls.kv.put(self.name, "a")
        for lazy in (False, True):
            with ls.watch(self.name, from_revision=revision + 10**9, lazy=lazy) as watch:
                self.assertEqual(lockstep.Reset("cluster-mismatch"), next(watch))
                self.assertEqual(["a"], [item.text for item in next(watch).items])

    def test_node_that_is_behind_the_revision_causes_no_reset(self) -> None:
        node = ScriptedNode(self, (200, {"event": "change", "revision": 7, "events": []}))
        node.response_headers = mock.Mock()
        node.response_headers.items.side_effect = [[("Lockstep-Revision", r)] for r in "56"]
        with self.connect(node.url).watch("k", from_revision=7) as watch:
            self.assertEqual(lockstep.Changes(7, ()), next(watch))
        self.assertEqual("/v1/auth", node.requests[1].path)

    def test_cache_reports_its_end_also_to_a_late_listener(self) -> None:
        for cause, code in (("cache", "closed"), ("client", "closed"), ("node", "forbidden")):
            node, errors = ScriptedNode(self, SYNCED), queue.SimpleQueue[BaseException]()
            ls = self.connect(node.url)
            cache = ls.cache("k")
            cache.on_end(errors.put)
            self.assertTrue(errors.empty())
            if cause == "node":
                node.responses = [FORBIDDEN]
            else:
                (cache if cause == "cache" else ls).close()
            self.assertEqual(code, errors.get(timeout=BOUND).code)
            cache.on_end(errors.put)
            self.assertEqual((code, True), (errors.get_nowait().code, errors.empty()))


class AioWatchTest(AioTestCase):
    async def test_lazy_watch_opens_during_an_outage(self) -> None:
        node = ScriptedNode(self, OUTAGE)
        async with self.connect_aio(node.url).watch("k", initial=True, lazy=True) as watch:
            node.responses = [SYNCED]
            self.assertEqual(lockstep.State(7, ()), await anext(watch))

    async def test_end_of_a_cache_is_reported_on_the_loop(self) -> None:
        errors = asyncio.Queue[BaseException]()
        async with self.connect_aio(node_url()).cache(self.name) as cache:
            cache.on_end(errors.put)
        self.assertEqual("closed", (await asyncio.wait_for(errors.get(), BOUND)).code)

    async def test_listeners_of_a_cache_run_in_order_also_after_a_slow_or_failed_call(self) -> None:
        seen, is_queued, has_ended = [], asyncio.Event(), asyncio.Event()

        async def listen(event: object) -> None:
            if isinstance(event, lockstep.State):
                raise asyncio.CancelledError
            if (value := event.changes[0].current.text) == "old":
                await is_queued.wait()
            seen.append(value)

        async with self.connect_aio(node_url()).cache(self.name) as cache:
            cache.add_listener(listen)
            cache.on_end(lambda _: (seen.append("end"), has_ended.set()))
            self.ls.kv.put(self.name, "old")
            self.assertTrue(await cache.await_revision(self.ls.kv.put(self.name, "new"), BOUND))
            blocking_has_ended = []
            cache._blocking.on_end(blocking_has_ended.append)
        await until(lambda: blocking_has_ended)
        is_queued.set()
        await asyncio.wait_for(has_ended.wait(), BOUND)
        self.assertEqual(["old", "new", "end"], seen)

    async def test_plain_listener_has_each_event_when_the_revision_is_reached(self) -> None:
        seen = []
        async with self.connect_aio(node_url()).cache(self.name) as cache:
            cache.add_listener(seen.append)
            revisions = [self.ls.kv.put(self.name, str(n)) for n in range(50)]
            self.assertTrue(await cache.await_revision(revisions[-1], BOUND))
            self.assertEqual(revisions[-2], seen[49].revision)

    async def test_slow_callback_for_a_renewal_does_not_delay_the_warning(self) -> None:
        is_renewed, is_lost = asyncio.Event(), asyncio.Event()

        async def wait_for_the_loss() -> None:
            is_renewed.set()
            await is_lost.wait()

        lease = await self.aio.lease(TTL)
        lease.on_renewed(wait_for_the_loss)
        lease.on_lost(is_lost.set)
        self.jumped += 0.5 * TTL
        await asyncio.wait_for(is_renewed.wait(), BOUND)
        self.jumped += 2 * TTL
        await asyncio.wait_for(is_lost.wait(), BOUND)
        await lease.release()

    async def test_registration_ends_with_its_client(self) -> None:
        await self.aio.register(self.name, "a", ttl=TTL)
        await self.aio.close()
        await until(lambda: self.ls.kv.get(self.name) is None)
