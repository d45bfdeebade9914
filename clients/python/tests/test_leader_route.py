"""Writes go to the leader. Proxies in front of one node play the nodes of a cluster."""

from proxy import Proxy
from support import NodeTestCase, wait_until


class LeaderRouteTest(NodeTestCase):
    def setUp(self):
        super().setUp()
        self.nodes = [Proxy(self) for _ in range(3)]
        self.client = self.connect([node.url for node in self.nodes])
        self.elect(2)

    def elect(self, leader: int) -> None:
        for number, node in enumerate(self.nodes):
            node.response_headers = {"Lockstep-Node": f"n{number}", "Lockstep-Leader": f"n{leader}"}

    def counts(self, pattern: str) -> list[int]:
        return [node.count(pattern) for node in self.nodes]

    def put(self, times: int = 1) -> list[int]:
        """Returns the number of attempts at each node."""
        before = self.counts("^PUT")
        for _ in range(times):
            self.client.kv.put(self.name, "")
        return [after - earlier for after, earlier in zip(self.counts("^PUT"), before, strict=True)]

    def find_leader(self) -> None:
        self.assertEqual([16, 0, 0], self.put(16))
        wait_until(self.client._api.leader.get)

    def test_writes_move_to_the_leader_and_reads_stay(self):
        self.find_leader()
        self.assertEqual([0, 0, 20], self.put(20))
        self.client.kv.get(self.name)
        self.assertEqual([1, 0, 0], self.counts("^GET /v1/kv"))
        self.assertEqual([0, 1, 1], self.counts("^GET /livez"))

    def test_failed_attempt_returns_the_writes_to_the_former_node(self):
        self.elect(1)
        self.find_leader()
        self.nodes[1].refuse = "."
        self.assertEqual([2, 1, 0], self.put(2))

    def test_response_that_names_another_leader_ends_the_preference(self):
        self.find_leader()
        self.elect(1)
        self.client.kv.get(self.name)
        self.assertEqual([1, 0, 0], self.put())

    def test_search_that_finds_no_leader_is_repeated_only_after_a_pause(self):
        self.elect(7)
        self.nodes[1].refuse = "."
        self.client._api.leader._clock = lambda: self.jumped
        for searches in (1, 2):
            self.assertEqual([40, 0, 0], self.put(40))
            wait_until(lambda searches=searches: self.nodes[2].count("livez") >= searches)
            self.assertEqual([0, searches, searches], self.counts("livez"))
            self.jumped += 10
