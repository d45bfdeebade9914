"""A client that has seen a cluster from a restore or a recovery never uses its predecessor."""

import asyncio

import lockstep.aio
from lockstep._cluster import ReplacedClusterError
from lockstep._request import Request
from support import BOUND, ScriptedNode, TestCase

OLD, NEW, OTHER = "a" * 16 + "b" * 16, "c" * 16 + "a" * 16, "d" * 32
OK = (200, {"revision": 1})
MISMATCH = (410, {"code": "cluster-mismatch", "outcome": "not_applied"})
GET, PUT = Request("GET", "/v1/kv/a"), Request("PUT", "/v1/kv/a")


def serve(node: ScriptedNode, cluster: str, epoch: int, *responses: tuple[int, object]) -> None:
    node.response_headers |= {"Lockstep-Cluster": cluster, "Lockstep-Epoch": str(epoch)}
    node.responses = list(responses or [OK])
    node.requests.clear()


def targets(node: ScriptedNode) -> list[str]:
    return [request.path for request in node.requests]


class ReplacedClusterTest(TestCase):
    def setUp(self):
        super().setUp()
        self.first, self.second = ScriptedNode(self, OK), ScriptedNode(self, OK)
        self.api = self.connect([self.first.url, self.second.url])._api

    def see(self, cluster: str, epoch: int) -> None:
        serve(self.first, cluster, epoch)
        self.api.call(GET)

    def test_writes_demand_no_cluster_in_epoch_zero_or_before_the_first_response(self):
        self.api.call(PUT)
        self.assertEqual([PUT.path], targets(self.first))
        self.see(OLD, 0)
        serve(self.first, OTHER, 0)
        self.api.call(PUT)
        self.assertEqual([PUT.path], targets(self.first))

    def test_read_leaves_a_predecessor_that_the_client_has_never_seen(self):
        self.see(NEW, 1)
        serve(self.first, OLD, 0)
        serve(self.second, NEW, 1, (200, {"revision": 9}))
        self.assertEqual({"revision": 9}, self.api.call(GET).body)

    def test_renewal_in_the_predecessor_is_not_applied_and_the_error_names_the_restart(self):
        self.see(OLD, 0)
        self.see(OTHER, 1)
        renewal = Request("POST", "/v1/leases/1:renew", repeatable=True, single_attempt=True)
        for node in (self.first, self.second):
            serve(node, OLD, 0, MISMATCH)
            with self.assert_code("unreachable") as raised:
                self.api.call(renewal)
            self.assertEqual("not_applied", raised.exception.outcome)
            self.assertIn("restart this program", str(raised.exception))
            self.assertEqual([f"{renewal.path}?cluster={OTHER}"], targets(node))

    def test_cluster_with_a_lower_epoch_is_accepted_only_if_the_current_one_is_gone(self):
        self.see(NEW, 1)
        serve(self.first, OTHER, 0)
        serve(self.second, NEW, 1, (200, {"revision": 9}))
        self.assertEqual({"revision": 9}, self.api.call(GET).body)
        serve(self.second, OTHER, 0)
        self.api.call(GET)
        self.api.call(PUT)
        self.assertEqual(PUT.path, targets(self.second)[-1])

    def test_unknown_outcome_in_the_predecessor_stays_unknown(self):
        self.see(OLD, 0)
        serve(self.first, OLD, 0, (504, {"code": "timeout", "outcome": "unknown"}))
        serve(self.second, NEW, 1, (412, {"code": "refused", "outcome": "not_applied"}))
        with self.assert_code("refused") as raised:
            self.api.call(PUT)
        self.assertEqual("unknown", raised.exception.outcome)

    def test_open_stream_of_the_predecessor_ends(self):
        serve(self.first, OLD, 0, (200, "{}\n{}\n"))
        stream = self.api.open(Request("GET", "/v1/watch/a"))
        self.addCleanup(stream.close)
        stream.read_line()
        self.see(NEW, 1)
        self.assertRaises(ReplacedClusterError, stream.read_line)

    def test_asyncio_client_leaves_the_predecessor(self):
        async def delete_twice() -> None:
            urls = [self.first.url, self.second.url]
            async with lockstep.aio.connect(urls, timeout=BOUND) as client:
                await client.kv.delete("a")
                serve(self.first, OLD, 0, MISMATCH)
                await client.kv.delete("a")

        for node in (self.first, self.second):
            serve(node, NEW, 1, (200, {"revision": 1, "deleted": 1}))
        asyncio.run(delete_twice())
        self.assertEqual([f"/v1/kv/a?cluster={NEW}"], targets(self.second))
