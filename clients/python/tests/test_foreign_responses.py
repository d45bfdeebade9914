"""Only the answers of Lockstep count. Those of an intermediary lead to the next endpoint."""

import contextlib
import re
import socket
import threading
from pathlib import Path

import lockstep
from proxy import Proxy
from support import BOUND, TTL, LeasesTestCase, ScriptedNode, node_url, wait_until

MARK = b"Lockstep-Node: n1\r\n"
CHUNKED = b"HTTP/1.1 %d X\r\nTransfer-Encoding: chunked\r\n"


def response(status, body=b"", headers=b""):
    return b"HTTP/1.1 %d X\r\n%sContent-Length: %d\r\n\r\n%s" % (status, headers, len(body), body)


FOREIGN = [
    *(response(status, b"page not found") for status in (200, 400, 401, 404, 410, 423, 502)),
    response(200, b'{"status":"ok"}'),
    response(200, b'{"revision":7}'),
    response(200, b'{"revision":%s}x' % (b"1" * 5000), MARK),
    response(200, b"[" * 200_000, MARK),
    response(200, b"<html>", MARK),
    response(200, b'{"revision":7}', MARK + b"Content-Encoding: gzip\r\n"),
    response(200, b'{"revision":7}', MARK + b"Transfer-Encoding: gzip, chunked\r\n"),
    response(404, b'{"code":"NotFound"}'),
    response(404, b'{"code":"key-not-found"}'),
    response(423, b'{"code":"lock-held"}'),
    response(403, b'{"code":"forbidden"}'),
    response(409, b'{"code":"lease-not-found"}'),
    response(410, b'{"code":"api-retired"}'),
    response(404, b'{"code":404,"outcome":"not_applied"}', MARK),
    response(404, b"page not found", MARK),
    response(307, b"", b"Location: /elsewhere\r\n"),
    response(101, b"", b"Upgrade: websocket\r\n"),
    response(204, b"", MARK),
]


class RawServer:
    """Sends `content` on each connection, then `endless` again and again, and closes it."""

    def __init__(self, test, content, endless=b""):
        self.content, self.endless, self.requests = content, endless, 0
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.socket.getsockname()[1]}"
        threading.Thread(target=self.serve, daemon=True).start()
        test.addCleanup(self.socket.close)

    def serve(self):
        with contextlib.suppress(OSError):
            while True:
                with self.socket.accept()[0] as connection, contextlib.suppress(ConnectionError):
                    connection.recv(65_536)
                    self.requests += 1
                    connection.sendall(self.content)
                    while self.endless:
                        connection.sendall(self.endless)


class ForeignResponsesTest(LeasesTestCase):
    def failure(self, *servers, method="PUT"):
        """Returns the error of a call whose time ends in its second round."""
        client, earlier = self.connect([server.url for server in servers]), servers[0].requests
        fail_over = client._api.fail_over

        def count(*arguments):
            if servers[0].requests >= earlier + 2:
                self.jumped += 3 * BOUND
            return fail_over(*arguments)

        client._api.fail_over = count
        with self.assertRaises(lockstep.UnavailableError) as raised:
            client.kv.put("a", "") if method == "PUT" else client.kv.get("a")
        return raised.exception

    def test_write_goes_to_the_next_endpoint(self):
        broken = [CHUNKED % 200 + MARK + b"\r\n%s\r\n" % size for size in (b"-5", b"f" * 20)]
        for number, content in enumerate(FOREIGN + broken, 1):
            with self.subTest(content[:80]):
                client = self.connect([RawServer(self, content).url, node_url()])
                client.kv.add(self.name)
                self.assertEqual(str(number), client.kv.get(self.name).text)

    def test_call_is_retried_and_its_outcome_is_unknown(self):
        for content in FOREIGN:
            error, status = self.failure(RawServer(self, content)), int(content[9:12])
            expected = ("bad-response", status, "unknown")
            self.assertEqual(expected, (error.code, error.status, error.outcome), content[:80])
        error = self.failure(RawServer(self, response(404)), method="GET")
        self.assertEqual("not_applied", error.outcome)

    def test_problem_of_a_node_has_priority_but_leaves_the_outcome_unknown(self):
        node = ScriptedNode(self, (503, {"code": "no-leader", "outcome": "not_applied"}))
        error = self.failure(RawServer(self, response(404)), node)
        self.assertEqual(("no-leader", 503, "unknown"), (error.code, error.status, error.outcome))

    def test_endless_body_is_not_read_to_its_end(self):
        for status in (200, 404):
            server = RawServer(self, b"HTTP/1.1 %d X\r\n\r\n" % status, b" " * 65_536)
            self.assertEqual("bad-response", self.failure(server).code)

    def test_answers_of_lockstep_count(self):
        interim = b"HTTP/1.1 102 X\r\n\r\nHTTP/1.1 103 X\r\nLink: </a>\r\n\r\n"
        for content in [
            interim + response(200, b'{"revision":7}', MARK),
            response(200, b'{"revision":7}', MARK + b"Content-Encoding: Identity\r\n"),
        ]:
            self.assertEqual(7, self.connect(RawServer(self, content).url).kv.put("a", ""))
        for content in [
            response(403, b'{"code":"forbidden"}', MARK),
            response(403, b'{"code":"forbidden","outcome":"not_applied"}'),
        ]:
            with self.assert_code("forbidden"):
                self.connect(RawServer(self, content).url).kv.put("a", "")

    def test_request_names_the_version_of_the_project(self):
        pom = (Path(__file__).parents[3] / "pom.xml").read_text("utf-8")
        version, proxy = re.search(r"<revision>([\d.]+)", pom)[1], Proxy(self)
        self.connect(proxy.url).kv.get(self.name)
        agent = proxy.details[0][1]["User-Agent"]
        self.assertEqual(f"lockstep-python/{version}", agent, "update _attempt.py")

    def test_error_names_the_headers_that_a_proxy_must_pass(self):
        error = self.failure(RawServer(self, response(200, b'{"revision":7}')))
        self.assertIn("passes the headers Lockstep-*", str(error))

    def test_registration_rolls_back_only_a_value_that_a_node_refuses(self):
        problem = b'{"code":"value-too-large","outcome":"not_applied"}'
        for body, expected in [(problem, "old"), (b"too large", "new")]:
            proxy = Proxy(self)
            client = self.connect(proxy.url, timeout=BOUND)
            with client.register(self.name, "old", ttl=TTL) as registration:

                def refuse_once(_line, proxy=proxy, body=body):
                    proxy.intercept = lambda _line: None
                    self.jumped += BOUND
                    return 413, body

                proxy.intercept = refuse_once
                with self.assertRaises(lockstep.LockstepError) as raised:
                    registration.update("new")
                self.assertEqual(413, raised.exception.status)
                wait_until(lambda registration=registration: registration.is_registered)
                self.assertEqual(expected, self.ls.kv.get(self.name).text)

    def test_renewal_and_clean_up_leave_an_intermediary(self):
        for status in (404, 410):
            server = RawServer(self, response(status, b"gone"))
            client = self.connect([node_url(), server.url])
            routes = client._api.routes
            grant = client.lock(self.name, ttl=TTL)
            routes.current = routes.renewal_route = routes.all()[1]
            self.jumped += 0.5 * TTL
            wait_until(lambda grant=grant: grant.remaining > 0.6 * TTL)
            routes.current = routes.all()[1]
            grant._abandon()
            wait_until(lambda: not self.leases())
            self.assertEqual(2, server.requests)

    def test_watch_takes_it_for_an_outage(self):
        def frame(revision):
            return b'{"event":"change","revision":%d,"events":[]}\n' % revision

        server = RawServer(self, response(200, frame(7) + b"<html>\n", MARK))
        client = self.connect(server.url)
        fail_over = client._api.fail_over
        later = [response(200, frame(8), MARK), response(200, b"<html>\n"), response(410)]

        def time_out_and_go_on(*arguments):
            self.jumped += 3 * BOUND
            server.content = later.pop()
            return fail_over(*arguments)

        client._api.fail_over = time_out_and_go_on
        with client.watch("a", from_revision=7) as watch:
            self.assertEqual([7, 8], [next(watch).revision for _ in range(2)])
