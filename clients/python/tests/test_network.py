"""Faults below HTTP."""

from concurrent.futures import ThreadPoolExecutor

from proxy import Proxy
from support import NodeTestCase, wait_until


class IdleConnectionsTest(NodeTestCase):
    def open_idle_connections(self, ls, proxy, count):
        """Each waiter has a connection of its own, which becomes idle when it gets the lock."""
        with ThreadPoolExecutor(count) as threads, self.ls.lock(self.name, ttl=600):
            polls = proxy.count("ticket=")
            for _ in range(count):
                threads.submit(lambda: ls.lock(self.name, shared=True, wait=600, ttl=600).release())
            wait_until(lambda: proxy.count("ticket=") >= polls + count)

    def test_one_timeout_discards_the_idle_connections_of_all_endpoints(self):
        first, second = Proxy(self), Proxy(self)
        ls = self.connect([first.url, second.url], timeout=6)
        self.open_idle_connections(ls, first, 4)
        first.refuse = "."
        self.open_idle_connections(ls, second, 4)
        first.refuse = None
        first.forget_connections()
        second.forget_connections()
        ls.kv.put(self.name, "")
        self.assertEqual(1, len(first.swallowed + second.swallowed))
