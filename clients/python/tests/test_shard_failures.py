"""When a worker gives a shard back, and with which request. These tests need no node."""

import json
from types import SimpleNamespace
from typing import Any
from unittest import mock

from lockstep import GrantState, Shard
from lockstep._shard_assignment import Assignment, OwnedShard, Update
from lockstep._shard_give_back import GiveBackRule, GiveBacks
from lockstep._shard_scheduler import Scheduler
from support import ScriptedNode, TestCase


def worker_lease() -> Any:
    timer = mock.Mock(doubts=0, subject="The worker", **{"state.return_value": GrantState.HELD})
    return SimpleNamespace(group="g", worker="w", count=1, id="1", timer=timer, cleanup=None)


class FailureCountTest(TestCase):
    def reports(self, *runs: str, after: float = 0) -> list[int]:
        """Returns the positions of the runs after which the worker gives the shard back."""
        api, runner = mock.Mock(clock=lambda: self.jumped), mock.Mock()
        scheduler = Scheduler(api, Assignment(worker_lease()), runner, GiveBackRule(after, True))
        scheduler.apply(Update([{"type": "acquired", "shards": [0], "token": 7}], is_state=False))
        positions = []
        for position, run in enumerate(runs):
            self.jumped += 10
            scheduler.step(is_ending=False)
            self.assertEqual(position + 1, runner.start.call_count)
            shard: Shard = runner.start.call_args.args[0]
            self.jumped += 30 if "long" in run else 29
            error = ValueError(position) if "fails" in run else None
            scheduler.task_ended(shard, error, was_stopped="stopped" in run)
            for owned in scheduler.take_failing():
                self.assertEqual(f"ValueError: {position}", owned.give_back_reason)
                positions.append(position)
        return positions

    def test_third_failure_and_each_further_one_is_reported(self) -> None:
        self.assertEqual([2, 3, 4], self.reports(*["fails"] * 5))

    def test_failures_are_reported_only_when_they_have_lasted(self) -> None:
        self.assertEqual([3, 4], self.reports(*["fails"] * 5, after=100))
        self.assertEqual([], self.reports(*["fails"] * 3, "returns", *["fails"] * 3, after=100))

    def test_normal_end_resets_the_count(self) -> None:
        self.assertEqual([5], self.reports("fails", "fails", "returns", *["fails"] * 3))

    def test_long_run_resets_the_count(self) -> None:
        self.assertEqual([4], self.reports("fails", "fails", "long, fails", "fails", "fails"))
        self.assertEqual([], self.reports("fails", "fails", "long, stopped", "fails", "fails"))

    def test_stopped_task_neither_counts_nor_resets(self) -> None:
        self.assertEqual([4], self.reports("fails", "fails", "stopped, fails", "stopped", "fails"))


class GiveBackRequestTest(TestCase):
    def setUp(self) -> None:
        super().setUp()
        self.api = mock.Mock()
        self.give_backs = GiveBacks(self.api, worker_lease())

    def next_reports(self) -> list[dict[str, Any]]:
        self.give_backs.send_next()
        return json.loads(self.api.call.call_args.args[0].content())["shards"]

    def test_request_has_each_due_shard_once_and_at_most_a_thousand(self) -> None:
        shards = [OwnedShard(number, 7, give_back_reason="r") for number in range(1001)]
        self.give_backs.add(shards)
        self.give_backs.add(shards[:5])
        self.assertEqual(list(range(1000)), [report["shard"] for report in self.next_reports()])
        self.assertEqual([{"shard": 1000, "token": 7, "reason": "r"}], self.next_reports())

    def test_shard_that_has_recovered_or_was_released_meanwhile_is_left_out(self) -> None:
        released = OwnedShard(1, 7, end=GrantState.RELEASED, give_back_reason="r")
        self.give_backs.add([OwnedShard(0, 7), released, OwnedShard(2, 7, give_back_reason="r")])
        self.assertEqual([2], [report["shard"] for report in self.next_reports()])

    def test_refusal_is_logged_once_and_not_repeated(self) -> None:
        for status, code in ((400, "bad-field"), (403, "forbidden")):
            node = ScriptedNode(self, (status, {"code": code}))
            api = self.connect(node.url)._api
            give_backs = GiveBacks(api, worker_lease())
            with mock.patch.object(api.log, "warning") as warning:
                for _ in range(2):
                    give_backs.add([OwnedShard(0, 7, give_back_reason="r")])
                    give_backs.send_next()
            self.assertEqual((2, 1), (len(node.requests), warning.call_count))

    def test_default_reason_is_only_the_type(self) -> None:
        rule = self.connect("127.0.0.1:1").shards("g")._rule
        self.assertEqual("OSError", rule.reason_for(OSError("password=secret")))

    def test_reason_is_one_short_line_of_valid_unicode(self) -> None:
        class MuteError(Exception):
            def __str__(self) -> str:
                raise RuntimeError

        reason_for = GiveBackRule(0, reports_messages=True).reason_for
        self.assertEqual("OSError: a b \\udcff", reason_for(OSError("a\r\n b \udcff")))
        self.assertEqual("OSError: " + "ä" * 95, reason_for(OSError("ä" * 10_000)))
        self.assertIn("MuteError", reason_for(MuteError()))
