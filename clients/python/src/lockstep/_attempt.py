"""Sends a request once."""

import contextlib
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import TypeVar

from ._answers import ForeignResponseError, read_answer
from ._channel import TIMED_OUT, NetworkError
from ._cluster import ReplacedClusterError
from ._connection import Connection
from ._credentials import Credentials
from ._deadline import Deadline
from ._encoding import Json
from ._errors import LockstepError
from ._problem import read_problem
from ._request import Receipt, Request, Response
from ._routes import Route
from ._transport import Transport

T = TypeVar("T")
Reader = Callable[[Connection, Response], T]
"""Makes the result of a call."""

_USER_AGENT = "lockstep-python/0.11.0"
_LIMIT_MIN = 0.1
_LIMIT_MAX = 60.0
# The client gives up a little later than the node, so that the node's reason arrives.
_GRACE = 0.1


class _SendAgainError(Exception):
    """The node has applied nothing, and the request needs a new connection."""


@dataclass
class Attempt:
    """One deadline covers the look-up, the connection, TLS, the request and the response.

    Attributes:
        route: gets its address during the attempt.
        wait_end: the end of the request's wait, on the client's clock.
        end: the end of the call, on the client's clock. Nothing is sent after it.
        check: raises an exception to end the call.
        gone: a cluster for which no endpoint responds.
    """

    transport: Transport
    request: Request
    receipt: Receipt
    route: Route
    credentials: Credentials
    wait_end: float
    end: float
    check: Callable[[], None]
    gone: str | None = None

    def run(self, read: Reader[T]) -> T | LockstepError:
        """Returns the result or the node's refusal, or raises NetworkError."""
        while True:
            with contextlib.suppress(_SendAgainError):
                return self._run_on_connection(read)

    def _run_on_connection(self, read: Reader[T]) -> T | LockstepError:
        request, routes, now = self.request, self.transport.routes, time.monotonic()
        timeout = request.timeout or self.transport.settings.timeout
        left = self.end - self.transport.clock()
        limit = max(_LIMIT_MIN, min(request.attempt_timeout or timeout / 3, left, _LIMIT_MAX))
        wait = request.wait if request.body else max(0.0, self.wait_end - self.transport.clock())
        deadline = Deadline(now + min(limit + wait, max(left, limit)) + _GRACE, self.check)
        # Addresses that accept no connection must leave time for the last one.
        connect_limit = request.attempt_timeout or max(_LIMIT_MIN, timeout / routes.count())
        connecting = deadline.at_most(now + min(limit, connect_limit) + _GRACE)
        self.route = routes.resolve(self.route, connecting)
        pool = self.transport.connections.get()
        connection = pool.take(self.route, self.credentials.tls, connecting, request.purpose)
        try:
            connection.limit(deadline, self._before_send)
            result = self._exchange(connection, self._headers(limit), wait, read)
        except BaseException as error:
            connection.close(discard_unsent=True)
            has_responded = isinstance(error, ForeignResponseError | ReplacedClusterError)
            if isinstance(error, NetworkError) and not has_responded:
                pool.close_stale(now, request.purpose)
            raise
        if result is not connection:
            pool.give_back(connection)
        return result

    def _exchange(
        self, connection: Connection, headers: dict[str, str], wait: float, read: Reader[T]
    ) -> T | LockstepError:
        request, applied_before = self.request, self.receipt.maybe_applied
        sent_at = self.transport.clock()
        status, body = self._send_to_current_cluster(connection, headers, wait)
        node, leader = connection.header("Lockstep-Node"), connection.header("Lockstep-Leader")
        self.transport.leader.responded(self.route, request.method != "GET", node, leader)
        if status < 300:
            if targets := connection.header("Lockstep-Move"):
                self.transport.mover.asked(self.route, targets)
            is_retry, cluster = self.receipt.attempts > 1, connection.header("Lockstep-Cluster")
            return read(connection, Response(status, body, sent_at, is_retry, cluster or ""))
        problem = read_problem(status, body)
        self.receipt.maybe_applied = applied_before or problem.outcome != "not_applied"
        return problem

    def _send_to_current_cluster(
        self, connection: Connection, headers: dict[str, str], wait: float
    ) -> tuple[int, Json]:
        request, known, receipt = self.request, self.transport.cluster, self.receipt
        applied_before = receipt.maybe_applied
        while True:
            demanded = known.id_for_writes() if request.may_demand_cluster else None
            target = request.target(wait, demanded)
            status = connection.send(request.method, target, headers, request.content())
            body = read_answer(connection, status, request)
            is_refused = demanded and status >= 400 and body["code"] == "cluster-mismatch"
            if is_refused:
                receipt.maybe_applied = applied_before
            cluster = connection.header("Lockstep-Cluster") or ""
            try:
                known.observe(cluster, connection.header("Lockstep-Epoch") or "", self.gone)
            except ReplacedClusterError:
                receipt.discarded |= not is_refused
                raise
            if not is_refused:
                connection.check_line = partial(known.refuse_replaced, cluster)
                return status, body
            if demanded == known.id:
                raise ReplacedClusterError  # The refusal does not name the cluster of this node.
            # The same connection comes first, because a new one may reach another node.
            if not connection.is_reusable():
                raise _SendAgainError

    def _headers(self, limit: float) -> dict[str, str]:
        headers = {**self.request.headers, "Request-Timeout": f"{round(limit * 1000)}ms"}
        headers["User-Agent"] = _USER_AGENT
        if isinstance(self.request.body, dict):
            headers["Content-Type"] = "application/json"
        if self.transport.mover.is_movable():
            headers["Lockstep-Movable"] = "true"
        if self.receipt.key:
            headers["Idempotency-Key"] = self.receipt.key
        if self.credentials.token:
            headers["Authorization"] = f"Bearer {self.credentials.token}"
        return headers

    def _before_send(self) -> None:
        self.check()
        if self.transport.clock() >= self.end:
            raise NetworkError(TIMED_OUT)
        self.receipt.maybe_applied = True
