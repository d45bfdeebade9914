"""The calls for groups of shards against scripted responses."""

import math
import threading
from unittest import mock

import lockstep
from lockstep import GroupStatus, ShardStatus, WorkerStatus
from support import ScriptedNode, TestCase

TOTALS = {
    "count": 1,
    "worker_count": 1,
    "owned": 1,
    "moving": 0,
    "overdue": 0,
    "reserved": 0,
    "unowned": 0,
    "failing": 0,
    "given_back": 0,
    "long_reserved": 0,
    "draining": 0,
}
WORKER = {
    "worker": "a",
    "state": "active",
    "weight": 1,
    "grace_ms": 0,
    "expires_in_ms": 0,
    "target": 1,
    "owned": 1,
    "draining": False,
    "given_back": 0,
    "crash_loop": False,
}
SHARD = {"shard": 0, "state": "unowned"}
DRAINED = (200, {"owned": 1})
OUTAGE = (503, {"code": "no-leader", "outcome": "not_applied"})


def group(shard: dict[str, object] = SHARD, **worker: object) -> dict[str, object]:
    lists = {"workers": [{**WORKER, **worker}], "shards": [shard]}
    return {**TOTALS, "name": "g", "balanced": True, **lists}


class ScriptedGroupTest(TestCase):
    def client(self, *responses: tuple[int, object]) -> lockstep.Client:
        self.node = ScriptedNode(self, *responses)
        return self.connect(self.node.url)

    def test_status_of_a_healthy_group_equals_one_with_the_defaults(self) -> None:
        worker = WorkerStatus("a", "active", None, 1, None, 0, 0, 1, 1)
        expected = GroupStatus(1, True, (worker,), (ShardStatus(0, "unowned", None, None, None),))
        self.assertEqual(expected, self.client((200, group())).shards("g").status())

    def test_status_has_failures_drains_and_delays(self) -> None:
        shard = dict(SHARD, failing=True, last_error="e", failed_worker="b", failed_ms=1500)
        body = group(shard, draining=True, given_back=2, last_error="f", waits_ms=500)
        body.update(failing=1, given_back=2, long_reserved=3, draining=4, starts_in_ms=5000)
        body["workers"][0]["crash_loop"] = True
        worker = WorkerStatus("a", "active", None, 1, None, 0, 0, 1, 1, True, 2, "f", 0.5, True)
        shards = (ShardStatus(0, "unowned", None, None, None, True, "e", "b", 1.5),)
        expected = GroupStatus(1, True, (worker,), shards, 1, 2, 3, 4, 5)
        self.assertEqual(expected, self.client((200, body)).shards("g").status())

    def test_list_continues_after_an_empty_page(self) -> None:
        pages = {"items": [], "more": True, "next": "f"}, {"items": [group()], "more": False}
        ls = self.client(*((200, page) for page in pages))
        self.assertEqual(["g"], [each.name for each in ls.shard_groups(problems=True)])
        self.assertEqual("/v1/shards?problems=true&after=f", self.node.requests[1].path)

    def test_wait_for_a_drain_ends_when_the_worker_is_gone_or_no_longer_draining(self) -> None:
        for last, is_drained in (
            ((200, group(draining=True, owned=0)), True),
            ((200, group(worker="other")), True),
            ((404, {"code": "group-not-found"}), True),
            ((200, group(draining=False)), False),
        ):
            ls = self.client(DRAINED, (200, group(draining=True)), last)
            self.assertIs(is_drained, ls.shards("g").drain_and_wait("a", wait=math.inf))
            self.assertEqual(3, len(self.node.requests))

    def test_wait_for_a_drain_outlasts_an_outage_but_raises_if_it_ends_in_one(self) -> None:
        def let_call_time_out(*_: object) -> None:
            self.jumped += 1000

        for wait in (math.inf, 1):
            ls = self.client(OUTAGE, DRAINED, OUTAGE, (200, group(owned=0)))
            with mock.patch("lockstep._call.Call._move_on", let_call_time_out):
                if wait == math.inf:
                    self.assertTrue(ls.shards("g").drain_and_wait("a", wait=wait))
                else:
                    with self.assert_code("no-leader", lockstep.UnavailableError):
                        ls.shards("g").drain_and_wait("a", wait=wait)

    def test_cancel_and_close_end_the_wait_for_a_drain(self) -> None:
        for code in ("cancelled", "closed"):
            ls, cancel = self.client(DRAINED, (200, group(draining=True))), threading.Event()
            end = cancel.set if code == "cancelled" else ls.close
            pause = mock.patch.object(ls._api, "pause", lambda *_, end=end: end())
            with pause, self.assert_code(code):
                ls.shards("g").drain_and_wait("a", wait=math.inf, cancel=cancel)

    def test_misuse_sends_nothing(self) -> None:
        ls = self.client(OUTAGE)
        for options in ({"initial_delay": 601}, {"rebalance_delay": -1}):
            self.assertRaises(ValueError, ls.shards, "g", **options)
        self.assertRaises(TypeError, ls.shards("g").drain, ["a", "b"])
        self.assertRaises(ValueError, ls.shards("g").cancel_drain, "a", "")
        self.assertRaises(ValueError, ls.shards("g").drain_and_wait, "a", wait=-1)
        self.assertRaises(TypeError, ls.signed_grant, "g/0")
        self.assertRaises(TypeError, list, ls.shard_groups(1))
        self.assertEqual([], self.node.requests)
