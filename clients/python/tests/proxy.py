"""A proxy with faults, in front of the node of the tests."""

import contextlib
import http.server
import re
import socket
import ssl
import threading
import time
from http.client import HTTPConnection
from urllib.parse import urlsplit

from support import BOUND, node_url


class Proxy(http.server.ThreadingHTTPServer):
    """Each fault is a regular expression for "METHOD TARGET", or None.

    Attributes:
        refuse: these requests get 503.
        drop_response: the node gets these requests, and the proxy then closes the connection.
        delay: the proxy closes the connection, and forwards these requests after `deliver` is set.
        latency: the seconds before each response.
        user: the only token, or common name of a certificate, that does not get 401.
        forbid: these requests get 403.
        intercept: gets the line of each request, and returns a status and a body, or None.
        rewrite: gets the line of each request and the body of its response, and returns a body.
    """

    request_queue_size = 64

    def __init__(self, test, tls=None):
        super().__init__(("127.0.0.1", 0), _Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.user = None
        self.latency = 0
        self.users = []
        self.refuse = self.drop_response = self.delay = self.forbid = None
        self.intercept = lambda _line: None
        self.rewrite = lambda _line, body: body
        self.response_headers = {"Lockstep-Revision": "1"}
        self.deliver = threading.Event()
        self.requests = []
        self.details = []
        self.forwarded = []
        self.connections = []
        self.forgotten = []
        self.swallowed = []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def forget_connections(self):
        """The open connections become silent, as behind a NAT. New ones work."""
        self.forgotten = list(self.connections)

    def count(self, pattern):
        return sum(_matches(pattern, line) for line in self.requests)


def _matches(pattern, line):
    return pattern is not None and re.search(pattern, line) is not None


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        self.server.connections.append(self)
        with contextlib.suppress(ConnectionError, ssl.SSLError):
            super().handle()

    def respond(self):
        proxy, line = self.server, f"{self.command} {self.path}"
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        refuse, drop, delay = (
            _matches(fault, line) for fault in (proxy.refuse, proxy.drop_response, proxy.delay)
        )
        user = self.user()
        proxy.users.append(user)
        proxy.details.append((line, self.headers, body))
        proxy.requests.append(line)
        if self in proxy.forgotten:
            proxy.swallowed.append(line)
        elif proxy.user not in (None, user):
            self.reply(401, b'{"code":"unauthenticated","outcome":"not_applied"}')
        elif _matches(proxy.forbid, line):
            self.reply(403, b'{"code":"forbidden","outcome":"not_applied"}')
        elif own := proxy.intercept(line):
            self.reply(*own)
        elif refuse:
            self.reply(503, b'{"code":"no-leader","outcome":"not_applied"}')
        elif drop or delay:
            self.close_connection = True
            if delay:
                self.connection.shutdown(socket.SHUT_RDWR)
                proxy.deliver.wait(BOUND)
            self.forward(line, body)
        else:
            self.reply(*self.forward(line, body))

    def user(self):
        if isinstance(self.connection, ssl.SSLSocket):
            return self.connection.getpeercert()["subject"][0][0][1]
        token = self.headers.get("Authorization", "").removeprefix("Bearer ")
        del self.headers["Authorization"]
        return token

    def forward(self, line, body):
        with contextlib.closing(HTTPConnection(urlsplit(node_url()).netloc)) as node:
            node.request(self.command, self.path, body or None, dict(self.headers))
            response = node.getresponse()
            self.server.forwarded.append(line)
            return response.status, self.server.rewrite(line, response.read())

    def reply(self, status, content):
        time.sleep(self.server.latency)
        self.send_response_only(status)
        for name, value in self.server.response_headers.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def __getattr__(self, name):
        if name.startswith("do_"):
            return self.respond
        raise AttributeError(name)
