"""Keys, transactions, leases, ids and watches on a real node."""

from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import lockstep
from lockstep import Compare, Step
from support import BOUND, NodeTestCase, wait_until


class KeysTest(NodeTestCase):
    def test_conditional_write_needs_the_revision(self):
        kv = self.ls.kv
        revision = kv.put(self.name, "{}", if_revision=0, content_type="application/json")
        with self.assertRaises(lockstep.ConditionError):
            kv.put(self.name, "second", if_revision=0)
        with self.assertRaises(lockstep.ConditionError):
            kv.delete(self.name, if_revision=revision + 1)
        expected = (self.name, b"{}", "application/json", revision, revision, 1, None)
        self.assertEqual(lockstep.KeyValue(*expected), kv.get(self.name, stale=True))
        self.assertTrue(kv.delete(self.name, if_revision=revision))
        self.assertFalse(kv.delete(self.name))
        self.assertIsNone(kv.get(self.name))

    def test_addition_gives_only_a_new_counter_its_ttl(self):
        kv, other = self.ls.kv, self.name + "/step"
        kv.add(self.name, maximum=2, ttl=600)
        lease = kv.get(self.name).lease_id
        kv.txn(then=[Step.add(self.name, ttl=600), Step.add(other, ttl=600)])
        self.assertEqual(lease, kv.get(self.name).lease_id)
        self.assertNotIn(None, (lease, kv.get(other).lease_id))

    def test_refused_addition_says_when_the_window_ends(self):
        self.ls.kv.add(self.name, maximum=1, ttl=600)
        with self.assertRaises(lockstep.ConditionError) as refusal:
            self.ls.kv.add(self.name, maximum=1, ttl=600)
        self.assertTrue(0 < refusal.exception.expires_in <= 600)

    def test_int_compares_as_a_number_and_text_as_bytes(self):
        self.ls.kv.add(self.name, 10)
        when = [Compare.value(self.name, ">", 9), Compare.value(self.name, "<", "9")]
        self.assertTrue(self.ls.kv.txn(when=when, then=[Step.get(self.name)]))

    @mock.patch("lockstep._keys._PAGE_KEYS", 1)
    def test_pages_show_one_revision_and_binary_keys_can_be_used_again(self):
        keys = [self.name.encode() + end for end in (b"a", b"\xfe", b"\xff")]
        self.ls.kv.txn(then=[Step.put(key, key) for key in keys])
        items = self.ls.kv.items(self.name)
        first = next(items)
        self.assertEqual(3, self.ls.kv.delete_prefix(self.name))
        items = [first, *items]
        self.assertEqual(keys, [item.value for item in items])
        self.ls.kv.put(items[2].key, "")
        self.assertEqual(b"", self.ls.kv.get(keys[2]).value)

    def test_wrong_input_is_refused(self):
        with self.assertRaisesRegex(TypeError, "int"):
            self.ls.kv.put(self.name, 5)
        for option in ("if_held", "lease"):
            with self.assertRaisesRegex(TypeError, option):
                self.ls.kv.put(self.name, "", **{option: 5})
        with self.assertRaisesRegex(ValueError, "content_type"):
            self.ls.kv.put(self.name, "", content_type="a\r\nb: c")
        with self.assert_code("ttl-out-of-range"):
            self.ls.kv.put(self.name, "", ttl=86_401)
        with self.assertRaises(lockstep.LockstepError) as raised:
            self.ls.kv.put(self.name, bytes(20 << 20))
        self.assertEqual((413, "not_applied"), (raised.exception.status, raised.exception.outcome))

    def test_transaction_runs_one_branch(self):
        a, b, count = (f"{self.name}/{end}" for end in "abc")
        create = {
            "when": [Compare.absent(a), Compare.empty(self.name)],
            "then": [Step.put(a, "1"), Step.add(count, 5), Step.get(b), Step.items(self.name, 1)],
        }
        first = self.ls.kv.txn(**create)
        self.assertTrue(first)
        self.assertEqual((5, None, True), (first.counter(1), first.get(2), first.has_more(3)))
        self.assertEqual([a], [item.key for item in first.items(3)])
        self.assertFalse(self.ls.kv.txn(**create))
        self.assertEqual("1", self.ls.kv.txn(**create, otherwise=[Step.get(a)]).get(0).text)
        with self.assertRaisesRegex(ValueError, "succeeded"):
            first.counter(0)
        unchanged = [
            Compare.exists(a),
            Compare.value(a, "<", "2"),
            Compare.version(a, "=", 1),
            Compare.mod_revision(a, "=", first.revision),
            Compare.create_revision(a, ">", 0),
        ]
        last = self.ls.kv.txn(when=unchanged, then=[Step.delete(a), Step.delete_prefix(count)])
        self.assertEqual((1, 1), (last.deleted(0), last.deleted(1)))

    def test_key_ends_with_its_lease(self):
        with self.ls.lease(600, labels={"a": "b"}) as lease:
            self.ls.kv.put(self.name, "", lease=lease)
            self.assertEqual(lease.id, self.ls.kv.get(self.name).lease_id)
        self.assertFalse(self.ls.kv.touch(self.name))
        self.ls.kv.put(self.name, "", ttl=600)
        self.assertTrue(self.ls.kv.touch(self.name))

    def test_sequence_is_set_read_and_listed(self):
        self.assertIsNone(self.ls.ids.sequence(self.name))
        raised = self.ls.ids.set(self.name, next=2**55, max=2**59)
        self.assertEqual(lockstep.SequenceInfo(self.name, 2**55, 2**59, "active", None), raised)
        self.assertEqual(raised, self.ls.ids.sequence(self.name))
        self.assertEqual([raised], self.ls.ids.sequences(self.name))
        self.assertEqual(2**55, self.ls.ids.next(self.name))
        with self.assertRaises(lockstep.LockstepError) as refused:
            self.ls.ids.set(self.name, max=5)
        self.assertEqual("sequence-bound", refused.exception.code)
        self.ls.ids.set(self.name, next=3, max=5, force=True)
        self.assertEqual(3, self.ls.ids.next(self.name))

    def test_ids_are_unique(self):
        block = self.ls.ids.reserve(self.name, 10)
        self.assertEqual(10, len(block))
        self.assertGreater(self.ls.ids.next(self.name), block[-1])
        with (
            self.ls.ids.worker_id(self.name, bits=1, ttl=600) as first,
            self.ls.ids.worker_id(self.name, bits=1, ttl=600) as second,
        ):
            self.assertEqual((0, 1), (first.number, second.number))


class WatchTest(NodeTestCase):
    def test_watch_starts_now_or_at_a_revision(self):
        first = self.ls.kv.put(self.name, "1")
        with self.ls.watch(self.name) as watch:
            self.ls.kv.delete(self.name)
            self.assertEqual((lockstep.Change("delete", self.name, None),), next(watch).changes)
        with self.ls.watch(self.name, from_revision=first) as watch:
            self.assertEqual("1", next(watch).changes[0].current.text)
        self.assertEqual([], list(watch))

    def test_close_on_another_thread_ends_the_iteration(self):
        for closes_client in (False, True):
            watch = self.ls.watch(self.name)
            with ThreadPoolExecutor(1) as thread:
                events = thread.submit(list, watch)
                wait_until(watch._reading.locked)
                (self.ls if closes_client else watch).close()
                self.assertEqual([], events.result(BOUND))
