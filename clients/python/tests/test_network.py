"""Faults below HTTP."""

import socket
import threading
from concurrent.futures import ThreadPoolExecutor, wait
from unittest import mock

import lockstep
from proxy import Proxy
from support import BOUND, TTL, NodeTestCase, ScriptedNode, wait_until

WRITTEN = (200, {"revision": 7})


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


class AddressesTest(NodeTestCase):
    """The names that end with .test have the addresses in `self.dns`."""

    def setUp(self):
        super().setUp()
        self.dns = {}
        self.dns_answers = threading.Event()
        self.dns_answers.set()
        self.addCleanup(self.dns_answers.set)
        self.look_ups = []
        self.real_look_up = socket.getaddrinfo
        for patch in (
            mock.patch("socket.getaddrinfo", self.look_up),
            mock.patch("lockstep._routes._AGE_MAX", 0.001, create=True),
        ):
            patch.start()
            self.addCleanup(patch.stop)

    def look_up(self, host, *arguments):
        if not host.endswith(".test"):
            return self.real_look_up(host, *arguments)
        self.look_ups.append(host)
        self.dns_answers.wait(2 * BOUND)
        if host not in self.dns:
            raise socket.gaierror(socket.EAI_AGAIN, "no answer")
        return [(socket.AF_INET, socket.SOCK_STREAM, 0, "", address) for address in self.dns[host]]

    def address_that_never_accepts(self):
        """The kernel ignores new connections while the backlog is full."""
        server = socket.create_server(("127.0.0.1", 0), backlog=0)
        self.addCleanup(server.close)
        self.addCleanup(socket.create_connection(server.getsockname()).close)
        return server.getsockname()

    def test_call_reaches_the_last_address_and_later_calls_stay_there(self):
        refusing = ScriptedNode(self, (503, {"code": "no-leader", "outcome": "not_applied"}))
        node = ScriptedNode(self, WRITTEN)
        silent = self.address_that_never_accepts()
        self.dns["a.test"] = [silent, refusing.server_address, node.server_address]
        ls = self.connect("a.test:1", timeout=6)
        with self.assert_logged("INFO.* now uses http://a.test:1 at .*timed out"):
            ls.kv.put("a", "1")
        self.dns["a.test"] = [refusing.server_address, node.server_address, silent]
        ls.kv.put("a", "2")
        self.assertEqual((1, 2), (len(refusing.requests), len(node.requests)))

    def test_failed_and_slow_look_ups_leave_the_last_addresses(self):
        self.dns["a.test"] = [ScriptedNode(self, WRITTEN).server_address]
        ls = self.connect("a.test:1", timeout=BOUND)
        ls.kv.put("a", "1")
        del self.dns["a.test"]
        with self.assert_logged("look-up of a.test failed"):
            wait_until(lambda: ls.kv.put("a", "2") and len(self.look_ups) > 2)
        self.dns_answers.clear()
        look_ups = len(self.look_ups)
        wait_until(lambda: ls.kv.put("a", "3") and len(self.look_ups) > look_ups)
        self.assertEqual(7, ls.kv.put("a", "4"))

    def test_client_follows_a_name_to_its_new_address(self):
        old, new = ScriptedNode(self, WRITTEN), ScriptedNode(self, WRITTEN)
        self.dns["a.test"] = [old.server_address]
        ls = self.connect("a.test:1")
        ls.kv.put("a", "1")
        self.dns["a.test"] = [new.server_address]
        wait_until(lambda: ls.kv.put("a", "2") and new.requests)

    def test_look_up_that_hangs_ends_with_the_timeout(self):
        self.dns_answers.clear()
        with self.assertRaisesRegex(lockstep.UnavailableError, "look-up timed out") as raised:
            self.connect("a.test:1", timeout=1).kv.put("a", "1")
        self.assertEqual(("not_applied", 1), (raised.exception.outcome, len(self.look_ups)))

    def test_nothing_is_sent_after_the_deadline(self):
        node = ScriptedNode(self, WRITTEN)
        self.dns["a.test"] = [node.server_address]
        self.dns_answers.clear()
        with ThreadPoolExecutor(1) as thread:
            put = thread.submit(self.connect("a.test:1").kv.put, "a", "1")
            wait_until(lambda: self.look_ups)
            self.jumped += TTL
            self.dns_answers.set()
            self.assertIsInstance(put.exception(BOUND), lockstep.UnavailableError)
        self.assertEqual(("not_applied", []), (put.exception().outcome, node.requests))

    def test_close_ends_a_call_in_each_phase(self):
        silent = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(silent.close)
        self.dns_answers.clear()
        urls = {
            "look-up": "a.test:1",
            "connect": f"127.0.0.1:{self.address_that_never_accepts()[1]}",
            "TLS": f"https://127.0.0.1:{silent.getsockname()[1]}",
            "send": f"127.0.0.1:{silent.getsockname()[1]}",
        }
        for phase, url in urls.items():
            with self.subTest(phase), ThreadPoolExecutor(1) as thread:
                ls = self.connect(url, timeout=6 * BOUND)
                put = thread.submit(ls.kv.put, "a", bytes(32 << 20))
                self.assertFalse(wait([put], 0.2).done)
                ls.close()
                self.assertEqual("closed", put.exception(BOUND / 2).code)
