"""A watch that opens during an outage, and the end of a cache."""

import asyncio
import queue
from unittest import mock

import lockstep
from support import BOUND, ScriptedNode, TestCase, node_url
from test_aio import AioTestCase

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
