"""HTTP connections, and the pool of idle ones."""

import http.client
import ssl
from collections import deque
from collections.abc import Callable, Mapping
from typing import TypeVar

from ._channel import BROKEN, Channel, Interruption, NetworkError
from ._deadline import Deadline
from ._routes import Route

T = TypeVar("T")

_IDLE_MAX = 16


class Connection:
    """A connection to one node, for one thread at a time. Its failures raise NetworkError."""

    def __init__(self, route: Route, tls: ssl.SSLContext | None, deadline: Deadline) -> None:
        assert route.address is not None
        self.route = route
        self.tls = tls
        self._response: http.client.HTTPResponse | None = None
        self._channel = Channel(route.address.family, deadline)
        try:
            self._channel.connect(route.address)
            if tls is not None and route.endpoint.secure:
                self._channel.start_tls(tls, route.endpoint.host)
            self._http = http.client.HTTPConnection(route.endpoint.host, route.endpoint.port)
            self._http.sock = self._channel
        except BaseException:
            self.close()
            raise

    def limit(self, deadline: Deadline, before_send: Callable[[], None]) -> None:
        """Sets the limits of the next request and its response."""
        self._channel.deadline = deadline
        self._channel.before_send = before_send

    def stream(self, silence_max: float) -> None:
        """Replaces the deadline by a limit for the time without data."""
        self._channel.silence_max = silence_max

    def send(self, method: str, target: str, headers: Mapping[str, str], body: bytes | None) -> int:
        """Sends a request, reads the head of the response, and returns the status."""
        try:
            self._http.request(method, target, body, headers)
            self._channel.flush()
        except NetworkError as error:
            # A node refuses a large body before its end. Its response then says why.
            if str(error) != BROKEN:
                raise
        self._response = _receive(self._http.getresponse)
        return self._response.status

    def header(self, name: str) -> str | None:
        assert self._response is not None
        return self._response.getheader(name)

    def read_body(self) -> bytes:
        assert self._response is not None
        with self._response:
            return _receive(self._response.read)

    def read_line(self) -> bytes:
        assert self._response is not None
        line = _receive(self._response.readline)
        if not line.endswith(b"\n"):
            raise NetworkError(BROKEN)
        return line

    def is_reusable(self) -> bool:
        return self._http.sock is not None and self._channel.is_quiet()

    def close(self, discard_unsent: bool = False) -> None:
        self._channel.disconnect(discard_unsent)
        if self._response:
            self._response.close()


def _receive(read: Callable[[], T]) -> T:
    try:
        return read()
    except http.client.HTTPException:
        raise NetworkError(BROKEN) from None
    except Interruption as interruption:
        error = interruption.error
    raise error


class ConnectionPool:
    """Keeps idle connections. It opens a new one if all are in use, so no call ever queues."""

    def __init__(self) -> None:
        self._idle: dict[Route, deque[Connection]] = {}
        self._closed = False

    def take(self, route: Route, tls: ssl.SSLContext | None, deadline: Deadline) -> Connection:
        """A connection that was opened with other certificates is not used again."""
        while connection := self._pop(route):
            if connection.tls is tls and connection.is_reusable():
                return connection
            connection.close()
        return Connection(route, tls, deadline)

    def give_back(self, connection: Connection) -> None:
        idle = self._idle.setdefault(connection.route, deque())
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
        for route in self._idle.copy():
            while connection := self._pop(route):
                connection.close()

    def _pop(self, route: Route) -> Connection | None:
        try:
            return self._idle[route].pop() if self._idle.get(route) else None
        except IndexError:
            return None  # Another thread was faster.
