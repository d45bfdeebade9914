"""Updates, bounded counters, the history and caches."""

import queue
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from unittest import mock

import lockstep
from lockstep import Step
from support import BOUND, TTL, NodeTestCase, ScriptedNode, TestCase, wait_until


class UpdateTest(NodeTestCase):
    def test_concurrent_updates_all_count(self):
        def increment(_: int) -> bytes:
            return self.ls.kv.update(self.name, lambda old: str(int(old or 0) + 1))

        with ThreadPoolExecutor(4) as threads:
            self.assertEqual(
                list(range(1, 21)), sorted(map(int, threads.map(increment, range(20))))
            )

    def test_key_keeps_its_lease_and_content_type(self):
        with self.ls.lease(TTL) as lease:
            self.ls.kv.put(self.name, "a", lease=lease, content_type="text/csv")
            self.ls.kv.update(self.name, lambda old: old + b",b")
            item = self.ls.kv.get(self.name)
        self.assertEqual(
            ("a,b", "text/csv", lease.id), (item.text, item.content_type, item.lease_id)
        )

    def test_conflicts_for_a_whole_timeout_raise(self):
        def conflict(_: bytes | None) -> str:
            self.ls.kv.add(self.name)
            self.jumped += 2 * BOUND
            return "never"

        self.assertRaises(lockstep.ConditionError, self.ls.kv.update, self.name, conflict)
        self.assertEqual("2", self.ls.kv.get(self.name).text)

    def test_counter_stays_within_its_bounds(self):
        self.assertEqual(2, self.ls.kv.add(self.name, 2, maximum=2))
        for refused in (
            lambda: self.ls.kv.add(self.name, 1, maximum=2),
            lambda: self.ls.kv.add(self.name, -3, minimum=0),
            lambda: self.ls.kv.txn(then=[Step.add(self.name, -3, minimum=0)]),
        ):
            with self.assert_code("out-of-bounds", lockstep.ConditionError):
                refused()
        self.assertEqual(0, self.ls.kv.add(self.name, -2, minimum=0))


class HistoryTest(NodeTestCase):
    def test_history_has_each_change_with_its_previous_value_across_pages(self):
        revisions = [self.ls.kv.put(f"{self.name}/a", value) for value in "123"]
        self.ls.kv.delete(f"{self.name}/a")
        with mock.patch("lockstep._history._PAGE_MAX", 1):
            history = self.ls.kv.history(self.name, prefix=True, since=revisions[0])
        changes = [(e.change.type, e.change.previous.text) for e in history.entries]
        self.assertEqual([("put", "1"), ("put", "2"), ("delete", "3")], changes)
        self.assertEqual((False, True), (history.more, history.complete))
        newest = self.ls.kv.history(f"{self.name}/a", newest_first=True, limit=1)
        self.assertEqual((history.entries[-1:], True), (newest.entries, newest.more))

    def test_key_watch_and_history_agree_on_time_and_author(self):
        self.ls.kv.put(self.name, "old")
        with self.ls.watch(self.name, previous=True) as watch:
            self.ls.kv.put(self.name, "new")
            event = next(watch)
        item, entry = self.ls.kv.get(self.name), self.ls.kv.history(self.name).entries[-1]
        for source in (event, event.changes[0].current, entry, entry.change.current):
            self.assertEqual((item.time, "anonymous"), (source.time, source.author))
        self.assertEqual(
            (timedelta(0), "old"), (item.time.utcoffset(), event.changes[0].previous.text)
        )

    def test_past_state_is_read_at_a_revision_or_time(self):
        revision = self.ls.kv.put(self.name, "old")
        time = self.ls.kv.get(self.name).time.astimezone(timezone(timedelta(hours=2)))
        wait_until(lambda: self.ls.kv.put(f"-{self.name}", "") and self.is_later(time))
        self.ls.kv.put(self.name, "new")
        for at in (revision, time):
            self.assertEqual("old", self.ls.kv.get(self.name, at=at).text)
            self.assertEqual(["old"], [item.text for item in self.ls.kv.items(self.name, at=at)])
            self.assertEqual(1, len(self.ls.kv.history(self.name, since=at).entries))
        self.assertRaisesRegex(ValueError, "zone", self.ls.kv.get, self.name, at=datetime.now())
        self.assertRaises(TypeError, self.ls.kv.history, self.name, since=1.5)

    def is_later(self, time: datetime) -> bool:
        return self.ls.kv.get(f"-{self.name}").time > time


class CacheTest(NodeTestCase):
    def test_cache_follows_its_prefix_although_a_listener_raises(self):
        def listener(event: object) -> None:
            events.put(event)
            if isinstance(event, lockstep.Changes):
                raise KeyError

        events = queue.SimpleQueue()
        for key in "cb":
            self.ls.kv.put(f"{self.name}/{key}", key)
        with self.ls.cache(self.name) as cache:
            cache.add_listener(listener)
            self.ls.kv.delete(f"{self.name}/c")
            revision = self.ls.kv.put(f"{self.name}/a", "a")
            self.assertTrue(cache.await_revision(revision, BOUND))
            self.assertEqual(["a", "b"], [item.text for item in cache.items()])
            self.assertEqual("a", cache.get(f"{self.name}/a".encode()).text)
            self.assertFalse(cache.await_revision(revision + 10**9, 0.01))
            self.assertEqual(2, len(events.get(timeout=BOUND).items))
            types = [events.get(timeout=BOUND).changes[0].type for _ in range(2)]
            self.assertEqual(["delete", "put"], types)
        with self.assert_code("closed"):
            cache.get(self.name)


class CacheFailuresTest(TestCase):
    STATE = (
        '{"event":"state","revision":5,"items":[{"key":"%s","value":"","create_revision":1,'
        '"mod_revision":1,"version":1}]}\n{"event":"synced","revision":5}\n'
    )
    NO_LEADER = (503, {"code": "no-leader", "outcome": "not_applied"})

    def test_cache_keeps_its_state_in_an_outage_and_replaces_it_after_a_reset(self):
        node = ScriptedNode(self, (200, self.STATE % "a" + '{"event":"gap"}\n'), self.NO_LEADER)
        with mock.patch.object(lockstep.PrefixCache, "await_revision", return_value=True):
            cache = self.connect(node.url).cache("")
        wait_until(lambda: len(node.requests) > 1)
        self.assertEqual((["a"], False), ([item.key for item in cache.items()], cache.is_connected))
        frames = self.STATE % "b" + '{"event":"progress","revision":9}\n'
        node.responses = [(200, frames), self.NO_LEADER]
        self.assertTrue(cache.await_revision(9, BOUND))
        self.assertEqual(["b"], [item.key for item in cache.items()])
        self.jumped += 7
        self.assertFalse(cache.is_connected)

    def test_reads_raise_after_access_is_denied(self):
        node = ScriptedNode(
            self, (200, self.STATE % "a" + '{"event":"denied","code":"forbidden"}\n')
        )
        with self.assert_code("forbidden"):
            self.connect(node.url).cache("").await_revision(6, BOUND)
