"""HTTP connections whose reads have a deadline and can be cancelled."""

import contextlib
import http.client
import io
import socket
import ssl
import time
from collections import deque
from collections.abc import Callable, Mapping
from typing import Any

from ._settings import Endpoint, Settings

NETWORK_ERRORS = (OSError, http.client.HTTPException)

_CHECK_INTERVAL = 0.1
_IDLE_MAX = 16


class _Reader(io.RawIOBase):
    """Has no `close` in Python, because a finalizer would swallow the exception of a signal."""

    def __init__(self, channel: "_Channel") -> None:
        self._channel = channel

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        return self._channel.readinto(buffer)


class _Channel:
    """The socket as http.client sees it.

    The timeout of a plain socket starts again with each byte, and no other thread can end it.
    """

    def __init__(self, sock: socket.socket) -> None:
        self.socket = sock
        self.deadline = 0.0
        self.silence_max: float | None = None
        self.check: Callable[[], None] = lambda: None

    def readinto(self, buffer: Any) -> int:
        if self.silence_max is not None:
            self.deadline = time.monotonic() + self.silence_max
        self.socket.settimeout(_CHECK_INTERVAL)
        while True:
            self.check()
            if time.monotonic() >= self.deadline:
                raise TimeoutError
            with contextlib.suppress(TimeoutError):
                return self.socket.recv_into(buffer)

    def sendall(self, data: bytes) -> None:
        self.socket.settimeout(max(self.deadline - time.monotonic(), _CHECK_INTERVAL))
        self.socket.sendall(data)

    def makefile(self, mode: str) -> io.BufferedReader:
        return io.BufferedReader(_Reader(self))

    def close(self) -> None:
        """Does nothing, because http.client closes its file after each response."""


class Connection:
    """A connection to one node, for one thread at a time. Deadlines are on time.monotonic."""

    def __init__(self, endpoint: Endpoint, tls: ssl.SSLContext | None, deadline: float) -> None:
        self.endpoint = endpoint
        timeout = max(deadline - time.monotonic(), _CHECK_INTERVAL)
        sock = socket.create_connection((endpoint.host, endpoint.port), timeout)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls is not None and endpoint.secure:
            sock.settimeout(max(deadline - time.monotonic(), _CHECK_INTERVAL))
            sock = tls.wrap_socket(sock, server_hostname=endpoint.host)
        self._channel = _Channel(sock)
        self._http = http.client.HTTPConnection(endpoint.host, endpoint.port)
        self._http.sock = self._channel

    def send(
        self,
        method: str,
        target: str,
        headers: Mapping[str, str],
        body: bytes | None,
        deadline: float,
        check: Callable[[], None],
    ) -> http.client.HTTPResponse:
        """Sends a request and reads the head of the response. `check` raises to end a read."""
        self._channel.deadline = deadline
        self._channel.check = check
        # A node refuses a large body before its end. Its response then says why.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            self._http.request(method, target, body, headers)
        return self._http.getresponse()

    def stream(self, silence_max: float) -> None:
        """Replaces the deadline by a limit for the time without data."""
        self._channel.silence_max = silence_max

    def is_reusable(self) -> bool:
        """An idle connection has nothing to read, unless the node has closed it."""
        if self._http.sock is None:
            return False
        self._channel.socket.settimeout(0)
        try:
            self._channel.socket.recv(1)
        except OSError as error:
            return isinstance(error, BlockingIOError | ssl.SSLWantReadError)
        return False

    def close(self) -> None:
        self._channel.socket.close()


class ConnectionPool:
    """Keeps idle connections. It opens a new one if all are in use, so no call ever queues."""

    def __init__(self, settings: Settings) -> None:
        self._tls = settings.tls
        self._idle = {endpoint: deque[Connection]() for endpoint in settings.endpoints}
        self._closed = False

    def take(self, endpoint: Endpoint, deadline: float) -> Connection:
        while connection := self._pop(endpoint):
            if connection.is_reusable():
                return connection
            connection.close()
        return Connection(endpoint, self._tls, deadline)

    def give_back(self, connection: Connection) -> None:
        idle = self._idle[connection.endpoint]
        if len(idle) < _IDLE_MAX:
            idle.append(connection)
        else:
            connection.close()
        if self._closed:
            self.close()

    def close(self) -> None:
        self._closed = True
        self.discard_idle()

    def discard_idle(self) -> None:
        """A NAT or balancer that has forgotten one connection has probably forgotten them all."""
        for endpoint in self._idle:
            while connection := self._pop(endpoint):
                connection.close()

    def _pop(self, endpoint: Endpoint) -> Connection | None:
        try:
            return self._idle[endpoint].pop()
        except IndexError:
            return None
