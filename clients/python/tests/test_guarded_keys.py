"""The view that `kv.guarded_by` returns."""

from lockstep import GrantLostError, GrantState, Step
from support import TTL, NodeTestCase, lease_of, send


class GuardedKeysTest(NodeTestCase):
    def test_each_write_needs_the_grant_and_no_read_does(self) -> None:
        key = self.name
        with self.ls.lock(self.name, ttl=TTL) as grant:
            kv = self.ls.kv.guarded_by(grant)
            kv.put(key, "1", ttl=TTL)
            self.assertTrue(kv.touch(key))
        writes = {
            "put": lambda: kv.put(key, "2"),
            "update": lambda: kv.update(key, lambda _: "2"),
            "delete": lambda: kv.delete(key),
            "delete_prefix": lambda: kv.delete_prefix(key),
            "add": lambda: kv.add(key),
            "touch": lambda: kv.touch(key),
            "txn": lambda: kv.txn(then=[Step.delete(key)]),
        }
        methods = {name for name in dir(kv) if not name.startswith("_")}
        self.assertEqual({"get", "items", "history", "guarded_by"}, methods - writes.keys())
        for name, write in writes.items():
            with self.subTest(name), self.assert_code("stale-token", GrantLostError):
                write()
        self.assertEqual("1", kv.get(key).text)
        self.assertTrue(self.ls.kv.delete(key))

    def test_all_guards_must_hold_and_only_the_refused_grant_is_lost(self) -> None:
        for ended in range(3):
            name = f"{self.name},{ended}"
            grants = [
                self.ls.lock(name, ttl=TTL),
                self.ls.election(name, ttl=TTL).campaign(),
                self.ls.lock(f"{name};2", ttl=TTL),
            ]
            kv = self.ls.kv.guarded_by(grants[0]).guarded_by(grants[1])
            kv.put(name, "", if_held=grants[2])
            send("DELETE", f"/v1/leases/{lease_of(grants[ended])}")
            self.assertRaises(GrantLostError, kv.put, name, "", if_held=grants[2])
            self.assertIs(GrantState.LOST, grants.pop(ended).state)
            for grant in grants:
                grant.release()

    def test_missing_grant_is_refused(self) -> None:
        self.assertRaises(TypeError, self.ls.kv.guarded_by, None)
