"""Workers on threads. The conformance suite has the faults of the network."""

import base64
import json
import queue
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import lockstep
from lockstep import GrantLostError, GrantState, Shard
from support import BOUND, TTL, LeasesTestCase, node_url, send, wait_until


class ShardsTest(LeasesTestCase):
    def setUp(self) -> None:
        super().setUp()
        self.group = self.connect(node_url()).shards(self.name)
        self.started = queue.SimpleQueue[Shard]()
        self.cancel, self.may_return = threading.Event(), threading.Event()
        self.may_return.set()
        self.threads = ThreadPoolExecutor(3)
        for cleanup in (self.threads.shutdown, self.cancel.set, self.may_return.set):
            self.addCleanup(cleanup)

    def task(self, shard: Shard) -> None:
        self.started.put(shard)
        shard.stop.wait()
        self.may_return.wait()

    def start(
        self, count: int | None, task: Callable[[Shard], object] | None = None, **options: Any
    ) -> Future[None]:
        group = self.ls.shards(self.name, count, ttl=TTL, **options)
        return self.threads.submit(group.run, task or self.task, cancel=self.cancel)

    def take(self, count: int) -> list[Shard]:
        shards = [self.started.get(timeout=BOUND) for _ in range(count)]
        return sorted(shards, key=lambda shard: shard.number)

    def test_resize_gives_the_new_count_only_to_the_tasks_after_it(self) -> None:
        self.may_return.clear()
        self.start(2)
        old = self.take(2)
        self.group.resize(3)
        wait_until(lambda: all(shard.stop.is_set() for shard in old))
        self.assertEqual([2, 2], [shard.count for shard in old])
        self.assertTrue(self.started.empty())
        self.may_return.set()
        self.assertEqual([(0, 3), (1, 3), (2, 3)], [(s.number, s.count) for s in self.take(3)])

    def test_moving_shard_guards_writes_until_its_task_returns(self) -> None:
        self.may_return.clear()
        self.start(2, worker="a")
        shards = self.take(2)
        self.start(2, worker="b")
        wait_until(lambda: any(shard.stop.is_set() for shard in shards))
        kept, moving = sorted(shards, key=lambda shard: shard.stop.is_set())
        self.assertIs(GrantState.HELD, moving.state)
        self.assertRaises(GrantLostError, moving.check)
        self.ls.kv.put(self.name, "checkpoint", if_held=moving)
        self.assertEqual("moving", self.group.status().shards[moving.number].state)

        self.may_return.set()
        (moved,) = self.take(1)
        self.assertEqual((moving.name, "b"), (moved.name, moved.worker))
        self.assertGreater(moved.token, moving.token)
        self.assertEqual((GrantState.RELEASED, 0), (moving.state, moving.remaining))
        self.assertRaises(GrantLostError, self.ls.kv.put, self.name, "late", if_held=moving)
        self.ls.kv.txn(then=[lockstep.Step.delete(self.name)], if_held=moved)
        kept.check()

    def test_group_with_an_odd_name_is_shown_resized_and_deleted(self) -> None:
        self.name += "/../ä ;?:join"
        group = self.ls.shards(self.name)
        self.assertIsNone(group.status())
        run = self.start(1, worker="ö", weight=3, maximum=2, grace=60)
        (first,) = self.take(1)
        self.ls.kv.put(self.name, "", if_held=first)
        group.resize(3, keep_tasks=True)
        self.take(1)
        self.assertEqual(3, first.count)
        status = group.status()
        (worker,) = status.workers
        self.assertEqual(("ö", 3, 2), (worker.name, worker.weight, worker.maximum))
        self.assertEqual((60, 2, 2), (worker.grace, worker.target, worker.owned))
        self.assertEqual(first.token, status.shards[0].token)
        self.assertCountEqual(["ö", "ö", None], [shard.worker for shard in status.shards])
        with self.assert_code("name-in-use"):
            group.delete()

        self.cancel.set()
        run.result(BOUND)
        wait_until(lambda: group.status().shards[0].state == "reserved")
        self.assertEqual([True, False], [group.delete(), group.delete()])

    def test_groups_are_listed_and_a_failing_shard_is_a_problem(self) -> None:
        prefix = self.name
        self.start(2)
        self.take(2)
        self.name += "-broken"
        self.start(1, lambda _: 1 / 0, worker="a", give_back_after=0, report_error_messages=True)
        wait_until(lambda: any(g.failing for g in self.ls.shard_groups(prefix, problems=True)))
        (problem,) = self.ls.shard_groups(prefix, problems=True)
        healthy, broken = self.ls.shard_groups(prefix)
        self.assertEqual((self.name, False), (problem.name, broken.balanced))
        self.assertEqual((prefix, 2, 1), (healthy.name, healthy.owned, healthy.worker_count))
        (shard,) = self.ls.shards(self.name).status().shards
        self.assertEqual((True, "a"), (shard.failing, shard.failed_worker))
        self.assertEqual("ZeroDivisionError: division by zero", shard.last_error)
        changes = self.ls.shards(self.name).history().entries
        self.assertIn(("given_back", shard.last_error), [(c.type, c.reason) for c in changes])

    def test_status_shows_delays_and_drains(self) -> None:
        self.start(1, worker="a", initial_delay=600, rebalance_delay=600)
        wait_until(self.group.status)
        self.assertGreater(self.group.status().starts_in, 0)
        self.assertGreater(self.group.status().workers[0].waits, 0)
        self.group.drain("a")
        status = self.group.status()
        self.assertEqual((1, True), (status.draining, status.workers[0].draining))
        self.group.cancel_drain("a")
        self.assertEqual(0, self.group.status().draining)

    def test_history_has_the_changes_of_the_group(self) -> None:
        self.start(2, worker="a")
        first, _ = self.take(2)
        history = self.group.history(newest_first=True, limit=1)
        (last,) = history.entries
        self.assertEqual(("acquired", "a", (0, 1)), (last.type, last.worker, last.shards))
        self.assertEqual((first.token, True), (last.token, history.more))
        self.group.resize(1, keep_tasks=True)
        resized = self.group.history(since=last.revision).entries[0]
        self.assertEqual(("resized", 1, None), (resized.type, resized.count, resized.worker))

    def test_grant_is_signed_until_the_shard_is_released(self) -> None:
        self.may_return.clear()
        self.start(2)
        _, shard = self.take(2)
        self.group.resize(1, keep_tasks=True)
        self.assertTrue(shard.stop.wait(BOUND))
        wait_until(lambda: self.ls.signed_grant(shard))
        claims = self.ls.signed_grant(shard).split(".")[1]
        claims = json.loads(base64.urlsafe_b64decode(claims + "=="))
        self.assertEqual((shard.name, shard.token), (claims["name"], int(claims["token"])))
        self.may_return.set()
        wait_until(lambda: shard.state is GrantState.RELEASED)
        self.assertRaises(GrantLostError, self.ls.signed_grant, shard)

    def test_removed_worker_fails_and_leaves(self) -> None:
        run = self.start(1)
        self.group.remove_worker(self.take(1)[0].worker)
        with self.assert_code("worker-removed"):
            run.result(BOUND)
        wait_until(lambda: not self.leases())

    def test_brief_doubt_restarts_the_task_with_the_same_token(self) -> None:
        self.start(1)
        (first,) = self.take(1)
        self.jumped += 0.76 * TTL
        self.assertTrue(first.stop.is_set())
        self.assertEqual(first.token, self.take(1)[0].token)

    def test_worker_joins_a_resized_group_again_after_a_loss(self) -> None:
        self.start(1)
        (first,) = self.take(1)
        self.group.resize(2, keep_tasks=True)
        self.take(1)
        send("DELETE", f"/v1/leases/{first.lease_id}")
        self.assertGreater(self.take(2)[0].token, first.token)
        self.assertIs(GrantState.LOST, first.state)

    def test_worker_creates_a_deleted_group_again_with_the_last_count(self) -> None:
        self.may_return.clear()
        self.start(1)
        self.take(1)
        self.group.resize(2, keep_tasks=True)
        send("DELETE", f"/v1/leases/{self.take(1)[0].lease_id}")
        self.group.delete()
        self.may_return.set()
        self.assertEqual([2, 2], [shard.count for shard in self.take(2)])

    def test_task_that_ends_early_starts_again_and_system_exit_ends_run(self) -> None:
        endings = iter([lambda: None, lambda: 1 / 0, sys.exit])
        with self.assert_logged("again in 0.1 s. It returned", "ZeroDivisionError"):
            run = self.start(1, lambda _: next(endings)())
            self.assertIsInstance(run.exception(BOUND), SystemExit)
        wait_until(lambda: not self.leases())

    def test_closed_client_renews_until_the_task_has_ended(self) -> None:
        self.may_return.clear()
        run = self.start(1)
        (shard,) = self.take(1)
        self.ls.close()
        self.assertTrue(shard.stop.wait(BOUND))
        self.jumped += TTL / 2
        wait_until(lambda: shard.remaining > TTL / 2)
        self.may_return.set()
        with self.assert_code("closed"):
            run.result(BOUND)
        wait_until(lambda: not self.leases())

    def test_join_that_cannot_succeed_fails(self) -> None:
        with self.assert_code("group-not-found"):
            self.start(None).result(BOUND)
        self.start(1)
        self.take(1)
        with self.assert_code("count-differs"):
            self.start(2).result(BOUND)

    def test_misuse_is_refused(self) -> None:
        async def coroutine(_: Shard) -> None: ...

        for options in ({"count": 0}, {"grace": 1}, {"worker": ""}, {"weight": 1001}):
            self.assertRaises(ValueError, self.ls.shards, self.name, **options)
        for options in ({"count": "4"}, {"maximum": True}, {"worker": 1}):
            self.assertRaises(TypeError, self.ls.shards, self.name, **options)
        for task in ("text", coroutine, lambda shard: coroutine(shard)):
            self.assertIsInstance(self.start(1, task).exception(BOUND), TypeError)
        wait_until(lambda: not self.leases())
