"""The changes that reach a watch of asyncio together, which it takes without a thread."""

import asyncio
import json
import threading
from unittest import mock

import lockstep
from support import ScriptedNode
from test_aio import AioTestCase
from test_replaced_cluster import NEW, OLD


def changes(*revisions: int) -> str:
    frames = ({"event": "change", "revision": revision, "events": []} for revision in revisions)
    return "".join(json.dumps(frame) + "\n" for frame in frames)


class ArrivedChangesTest(AioTestCase):
    async def open_after_first(self, *bodies: str) -> lockstep.aio.Watch[object]:
        """Each body serves one connection. The first must begin with revision 1."""
        self.node = ScriptedNode(self, *((200, body) for body in bodies))
        self.node.response_headers |= {"Lockstep-Cluster": OLD}
        self.client = self.connect_aio(self.node.url)
        self.api = self.client._blocking._api
        watch = await self.client.watch("k", from_revision=1)
        self.addCleanup(watch.close)
        self.assertEqual(1, (await anext(watch)).revision)
        return watch

    async def test_they_need_no_thread_and_leave_other_tasks_a_turn_each(self) -> None:
        watch, seen = await self.open_after_first(changes(1, 2, 3)), []
        with mock.patch.object(self.client._threads, "start", side_effect=AssertionError):
            for _ in range(2):
                asyncio.get_running_loop().call_soon(seen.append, "other")
                seen.append((await anext(watch)).revision)
        self.assertEqual(["other", 2, "other", 3], seen)

    async def test_cancellation_comes_before_them_and_loses_none(self) -> None:
        watch = await self.open_after_first(changes(1, 2, 3))
        task = asyncio.ensure_future(anext(watch))
        await asyncio.sleep(0)
        with self.assertRaisesRegex(RuntimeError, "Another task"):
            await anext(watch)
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task
        self.assertEqual([2, 3], [(await anext(watch)).revision for _ in range(2)])

    async def test_closing_the_watch_or_its_client_discards_them(self) -> None:
        for closes_client in (False, True):
            watch = await self.open_after_first(changes(1, 2))
            if closes_client:
                await self.client.close()
            else:
                watch.close()
            self.assertIsNone(await anext(watch, None))

    async def test_move_or_new_cluster_discards_them_and_the_watch_resumes(self) -> None:
        for is_move in (False, True):
            watch = await self.open_after_first(changes(1, 2), changes(5))
            if is_move:
                self.api.mover.moves += 1
            else:
                self.node.response_headers["Lockstep-Cluster"] = NEW
                self.api.cluster.observe(NEW, "1", None)
            self.assertEqual(5, (await anext(watch)).revision)
            self.assertIn("from=2", self.node.requests[1].path)

    async def test_frame_that_ends_the_stream_pauses_on_a_thread(self) -> None:
        for ending in ('{"event":"goodbye"}\n', "<html>\n"):
            watch = await self.open_after_first(changes(1, 2) + ending + changes(9), changes(3))
            pausing = set[threading.Thread]()
            self.api.pause = lambda *_, pausing=pausing: pausing.add(threading.current_thread())
            self.assertEqual([2, 3], [(await anext(watch)).revision for _ in range(2)])
            self.assertEqual({"lockstep-wait"}, {thread.name for thread in pausing})

    async def test_line_that_needs_many_reads_stays_whole(self) -> None:
        watch = await self.open_after_first(changes(1) + changes(2).replace(" ", " " * 50_000))
        self.assertEqual((2, 1), ((await anext(watch)).revision, len(self.node.requests)))
