"""Fixtures. The tests need the URL of a node of their own in LOCKSTEP_TEST_ENDPOINT."""

import contextlib
import dataclasses
import http.server
import json
import logging
import os
import re
import threading
import time
import unittest
import uuid
from http.client import HTTPConnection
from urllib.parse import urlsplit

import lockstep
from lockstep._settings import read_settings

BOUND = 60
TTL = 600

logging.getLogger("lockstep").addHandler(logging.NullHandler())


def node_url():
    return os.environ["LOCKSTEP_TEST_ENDPOINT"]


def send(method, target, body=None, headers=None, status=200):
    connection = HTTPConnection(urlsplit(node_url()).netloc, timeout=BOUND)
    key = {"Idempotency-Key": str(uuid.uuid4())} if "force=true" in target else {}
    try:
        connection.request(method, target, body and json.dumps(body), key | (headers or {}))
        response = connection.getresponse()
        assert response.status == status, response.read()
        return json.load(response)
    finally:
        connection.close()


def lease_of(grant):
    """Reading `lease_id` would keep the client from using the lease again."""
    return grant._acquired.lease_id


def wait_until(condition):
    end = time.monotonic() + BOUND
    while not condition():
        if time.monotonic() > end:
            raise AssertionError(f"waited {BOUND} s in vain")
        time.sleep(0.02)


def acquires(ls, name):
    """Returns a call for each kind of grant and lease."""
    return {
        "lock": lambda: ls.lock(name, ttl=TTL),
        "semaphore": lambda: ls.semaphore(name, limit=1, ttl=TTL),
        "election": lambda: ls.election(name, ttl=TTL).campaign(),
        "once": lambda: ls.once(name, period="1", ttl=TTL),
        "lease": lambda: ls.lease(TTL),
        "worker id": lambda: ls.ids.worker_id(name, bits=4, ttl=TTL),
    }


class TestCase(unittest.TestCase):
    """Has a name that no other test uses."""

    def setUp(self):
        self.name = f"test-{uuid.uuid4().hex}"
        self.jumped = 0

    def connect(self, endpoints, timeout=3 * BOUND, **options):
        """The clock of the client is ahead by `self.jumped` seconds."""
        settings = read_settings({}, endpoints, timeout=timeout, **options)
        client = lockstep.Client(
            dataclasses.replace(settings, clock=lambda: settings.clock() + self.jumped)
        )
        self.addCleanup(client.close)
        return client

    @contextlib.contextmanager
    def assert_logged(self, *patterns):
        """Waits for a line for each pattern, because another thread writes the log."""
        with self.assertLogs("lockstep") as logs:
            yield logs.output
            for pattern in patterns:
                wait_until(lambda p=pattern: any(re.search(p, line) for line in logs.output))

    @contextlib.contextmanager
    def assert_code(self, code, kind=lockstep.LockstepError):
        with self.assertRaises(kind) as raised:
            yield raised
        self.assertEqual(code, raised.exception.code, raised.exception)


class NodeTestCase(TestCase):
    def setUp(self):
        super().setUp()
        self.ls = self.connect(node_url())

    def is_held(self):
        return bool(send("GET", f"/v1/locks?prefix={self.name}")["items"])

    def waiters(self):
        return send("GET", f"/v1/locks?prefix={self.name}")["items"][0]["waiters"]


class LeasesTestCase(NodeTestCase):
    def setUp(self):
        super().setUp()
        self.earlier_leases = set()
        self.earlier_leases = self.leases()

    def leases(self):
        """Returns the leases of this test. Each grant and each position in a queue has one."""
        leases = send("GET", "/v1/leases?limit=1000")["leases"]
        return {lease["id"] for lease in leases} - self.earlier_leases


class ScriptedNode(http.server.ThreadingHTTPServer):
    """Sends the given pairs of status and body, and repeats the last."""

    def __init__(self, test, *responses, keep_alive=False):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.responses = list(responses)
        self.keep_alive = keep_alive
        self.announces_close = True
        self.response_headers = {"Lockstep-Revision": "1"}
        self.requests = []
        self.disconnected = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def shutdown_request(self, request):
        super().shutdown_request(request)
        self.disconnected.set()


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def handle(self):
        with contextlib.suppress(ConnectionError):
            super().handle()

    def respond(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append(self)
        responses = self.server.responses
        status, body = responses.pop(0) if len(responses) > 1 else responses[0]
        content = (body if isinstance(body, str) else json.dumps(body) + "\n").encode()
        self.send_response_only(status)
        for name, value in self.server.response_headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        # Without this header, the client's next request would race with the close.
        if not self.server.keep_alive and self.server.announces_close:
            self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(content)
        self.close_connection = not self.server.keep_alive

    def __getattr__(self, name):
        if name.startswith("do_"):
            return self.respond
        raise AttributeError(name)
