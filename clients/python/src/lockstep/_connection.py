"""HTTP connections, and the pool of idle ones."""

import math
import socket
import ssl
import time
from collections import deque
from collections.abc import Callable, Mapping

from ._channel import BROKEN, NO_SOCKET, Channel, NetworkError
from ._deadline import Deadline
from ._http import Incoming, format_request
from ._request import Purpose
from ._routes import Route
from ._sockets import Sockets

_IDLE_MAX = 16


class Connection:
    """A connection to one node, for one thread at a time. Its failures raise NetworkError."""

    def __init__(
        self,
        sockets: Sockets,
        route: Route,
        tls: ssl.SSLContext | None,
        deadline: Deadline,
        purpose: Purpose,
    ) -> None:
        assert route.address is not None
        self.route = route
        self.tls = tls
        self.idle_since = 0.0
        self.is_suspect = False  # It has outlived a failure only because renewals need it.
        self.check_line: Callable[[], None] = lambda: None
        self._response: Incoming | None = None
        self._lines = deque[bytes]()
        self._partial_line: list[bytes] = []
        self._sockets = sockets
        self._channel = Channel(sockets.open(route.address.family, purpose), deadline)
        try:
            self._channel.connect(route.address)
            if tls is not None and route.endpoint.secure:
                self._channel.start_tls(tls, route.endpoint.host)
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
            self._channel.send(format_request(method, target, self.route.endpoint, headers, body))
        except NetworkError as error:
            # A node refuses a large body before its end. Its response then says why.
            if str(error) != BROKEN:
                raise
        self._response = Incoming(self._channel.receive)
        return self._response.status

    def header(self, name: str) -> str | None:
        assert self._response is not None
        return self._response.headers.get(name.lower())

    def read_body(self, limit: float = math.inf) -> bytes:
        """Returns nothing if the body is above the limit. The caller must then close it."""
        assert self._response is not None
        body = bytearray()
        while part := self._response.read():
            body += part
            if len(body) > limit:
                return b""
        return bytes(body)

    def read_line(self) -> bytes:
        """Reads from the socket only if no whole line is left, so a slow reader slows the node."""
        assert self._response is not None
        while not self._lines:
            if not (part := self._response.read()):
                raise NetworkError(BROKEN)
            *lines, rest = part.split(b"\n")
            if lines:
                lines[0] = b"".join([*self._partial_line, lines[0]])
                self._partial_line.clear()
                self._lines.extend(lines)
            self._partial_line.append(rest)
        self.check_line()
        return self._lines.popleft()

    def peek_line(self) -> bytes | None:
        """Returns the next line if `read_line` would not have to wait for it."""
        return self._lines[0] if self._lines else None

    def is_reusable(self) -> bool:
        assert self._response is not None
        return self._response.allows_next_request() and self._channel.is_quiet()

    def close(self, discard_unsent: bool = False) -> None:
        self._channel.disconnect(discard_unsent)
        self._sockets.replace_spares()


def _close_if_idle(connection: Connection, idle: deque[Connection]) -> None:
    try:
        idle.remove(connection)
    except ValueError:
        return  # Another thread was faster.
    connection.close()


class ConnectionPool:
    """Keeps idle connections. It opens a new one if all are in use.

    Attributes:
        open_socket: creates every socket, for an address family.
        has_leases: returns whether the client has a lease. The pool then reserves the newest idle
            connection of each route for renewals and releases.
    """

    def __init__(self) -> None:
        self.open_socket: Callable[[int], socket.socket] = socket.socket
        self.has_leases: Callable[[], bool] = lambda: False
        self._sockets = Sockets(lambda family: self.open_socket(family))
        self._idle: dict[Route, deque[Connection]] = {}
        self._closed = False

    def reserve(self) -> None:
        """Keeps spare sockets until `dismiss`, or raises NoResourcesError."""
        self._sockets.reserve()

    def dismiss(self) -> None:
        self._sockets.dismiss()

    def take(
        self, route: Route, tls: ssl.SSLContext | None, deadline: Deadline, purpose: Purpose
    ) -> Connection:
        """A connection that was opened with other certificates is not used again."""
        kept = 1 if self._must_leave_reserved(purpose) else 0
        while connection := self._pop(route, kept):
            if connection.tls is tls and connection.is_reusable():
                return connection
            connection.close()
        try:
            return Connection(self._sockets, route, tls, deadline, purpose)
        except NetworkError as error:
            if purpose != "cleanup" or str(error) != NO_SOCKET:
                raise
        return self.take(route, tls, deadline, "release")

    def give_back(self, connection: Connection) -> None:
        idle = self._idle.setdefault(connection.route, deque())
        connection.idle_since, connection.is_suspect = time.monotonic(), False
        for other in idle.copy():
            if other.is_suspect:
                _close_if_idle(other, idle)
        if len(idle) < _IDLE_MAX:
            idle.append(connection)
        else:
            connection.close()
        if self._closed:
            self.close()

    def close(self) -> None:
        self._closed = True
        self.discard_idle()

    def close_stale(self, since: float, failed: Purpose) -> None:
        """Closes the connections that have not responded since this monotonic time.

        A NAT or balancer that drops one connection has probably dropped them all. If the failed
        request must leave the reserved connections, this only marks them as suspect.
        """
        spares_last = self._must_leave_reserved(failed)
        for idle in self._idle.copy().values():
            for position, connection in enumerate(reversed(idle.copy())):
                if connection.idle_since > since:
                    continue
                if spares_last and position == 0:
                    connection.is_suspect = True
                else:
                    _close_if_idle(connection, idle)

    def discard_idle(self, keep: Route | None = None) -> None:
        for route in self._idle.copy().keys() - {keep}:
            while connection := self._pop(route):
                connection.close()

    def _must_leave_reserved(self, purpose: Purpose) -> bool:
        return purpose in ("call", "cleanup") and self.has_leases()

    def _pop(self, route: Route, kept: int = 0) -> Connection | None:
        idle = self._idle.get(route)
        try:
            if not idle or len(idle) <= kept:
                return None
            connection = idle.pop()
        except IndexError:
            return None  # Another thread was faster.
        if len(idle) < kept:
            idle.append(connection)  # Another thread has taken one too.
            return None
        return connection
