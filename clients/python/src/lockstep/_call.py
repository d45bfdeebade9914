"""Repeats a request until it succeeds, the cluster refuses it, or its deadline passes."""

import math
import os
import random
import time
from dataclasses import replace
from typing import TypeVar

from ._answers import ForeignResponseError
from ._attempt import Attempt, Reader
from ._channel import NO_SOCKET, TIMED_OUT, TLS_FAILED, UNTRUSTED, NetworkError
from ._cluster import REPLACED, OlderClusterError
from ._credentials import Credentials
from ._deadline import Deadline
from ._errors import (
    LockstepError,
    Outcome,
    UnavailableError,
    UntrustedError,
    cancelled,
    no_resources,
)
from ._process import check_process
from ._request import Receipt, Request
from ._routes import Route
from ._scope import current_scope
from ._slots import Slots
from ._transport import CALLS_MAX, Transport

T = TypeVar("T")

# The cluster keeps a stored answer for at least this long.
_KEYED_CALL_MAX = 60.0
# A retry with a key gets these statuses only as the stored answer to the first attempt.
_STORED_REFUSALS = (404, 409, 410, 412, 423)
# After a 401, a file may be only half written.
_CREDENTIALS_WAIT = 1.0
_CREDENTIALS_PAUSE = 0.25
# Thousands of queued threads that wake often would keep the calls in progress from running.
_QUEUE_CHECK_INTERVAL = 5.0
_PROBE = Request("GET", "/livez", attempt_timeout=1.0)


class Call:
    """One request with all its attempts."""

    def __init__(self, transport: Transport, request: Request, receipt: Receipt) -> None:
        self._transport = transport
        self._request = request
        self._receipt = receipt
        self._clock = transport.clock
        self._pid = os.getpid()
        self._scope = current_scope()
        now = self._scope.start_of_call(self._clock())
        total = (request.timeout or transport.settings.timeout) + request.wait
        # An attempt without time for its response would blame a healthy node.
        self._last_turn = now + total - min(total / 10, 1.0)
        self._wait_end = now + request.wait
        self._timeout_end = self._end = min(now + total, request.deadline)
        if request.needs_key:
            self._end = min(self._end, now + _KEYED_CALL_MAX)
        self._route = transport.routes.current
        self._moves = transport.mover.moves
        self._round: set[Route] = set()
        self._rounds = self._rate_refusals = 0
        self._rejected: set[Credentials] = set()
        self._credentials_end = math.inf
        self._failures: dict[str, str] = {}
        self._last_problem: LockstepError | None = None
        self._foreign_status = self._shortages = 0
        self._first_cluster = transport.cluster.id

    def run(self, read: Reader[T]) -> T:
        slots = self._transport.slots_for(self._request)
        if slots is None:
            return self._retry(read)
        try:
            try:
                self._await_turn(slots)
                return self._retry(read)
            finally:
                slots.give_back(self)
        finally:
            slots.give_back(self)  # A signal handler may have interrupted the first one.

    def _await_turn(self, slots: Slots) -> None:
        """At a close, each call fails and passes its slot on, so the queue ends without checks."""
        left = min(self._last_turn, self._request.deadline) - self._clock()
        deadline = Deadline(time.monotonic() + left, self._check)
        if not (self._request.cancelled or self._scope.can_cancel()):
            deadline = replace(deadline, check_interval=_QUEUE_CHECK_INTERVAL)
        # A call of asyncio may have spent its time in the queue for a thread.
        if not slots.take(self, deadline) or self._clock() >= self._last_turn:
            self._check()
            message = (
                f"The call timed out in the client's queue, behind {CALLS_MAX} calls in progress."
                " Make fewer calls at once, raise the timeout, or check that the nodes respond."
            )
            raise UnavailableError("unreachable", message)

    def _first_route(self) -> Route:
        routes, request = self._transport.routes, self._request
        leader = self._transport.leader.get() if request.needs_leader else None
        renewal_route = routes.renewal_route if request.purpose == "renewal" else None
        return leader or renewal_route or routes.current

    def _retry(self, read: Reader[T]) -> T:
        # The calls before it in the queue may have left a node.
        self._route, self._moves = self._first_route(), self._transport.mover.moves
        while True:
            self._check()
            if self._request.needs_key and not self._receipt.maybe_applied:
                self._end = min(self._timeout_end, self._clock() + _KEYED_CALL_MAX)
            if self._clock() >= self._end:
                raise self._timed_out()
            attempt = self._next_attempt()
            self._receipt.attempts += 1
            result: T | LockstepError | str
            try:
                result = self._run_attempt(attempt, read)
            except NetworkError as error:
                result = str(error)
                if isinstance(error, ForeignResponseError):
                    self._foreign_status = error.status
            self._route = attempt.route
            if isinstance(result, str):
                self._move_on(result)
            elif isinstance(result, LockstepError):
                self._refused(result, attempt.credentials)
            else:
                self._served(attempt.credentials)
                if not self._request.is_stream and self._moves == self._transport.mover.moves:
                    self._transport.routes.renewal_route = self._route
                if self._request.method != "GET":
                    self._transport.written_at = self._clock()
                return result
            if self._request.single_attempt:
                raise self._unavailable()

    def _run_attempt(self, attempt: Attempt, read: Reader[T]) -> T | LockstepError:
        """Accepts a cluster with a lower epoch if no endpoint responds as the current one."""
        try:
            return attempt.run(read)
        except OlderClusterError:
            current = self._transport.cluster.id
            routes = self._transport.routes.all()
            if any(self._cluster_at(route, attempt) == current for route in routes):
                raise
            if self._clock() >= self._end:
                raise
        attempt.gone = current
        return attempt.run(read)

    def _cluster_at(self, route: Route, attempt: Attempt) -> str | LockstepError | None:
        probe = replace(attempt, request=_PROBE, receipt=Receipt(), route=route, wait_end=0)
        try:
            return probe.run(lambda connection, _: connection.header("Lockstep-Cluster"))
        except NetworkError as error:
            if str(error) == NO_SOCKET:
                raise
            return None

    def _next_attempt(self) -> Attempt:
        source = self._transport.credentials
        credentials = source.get(self._deadline())
        # A half-written file can look like a token. The previous token may still be valid.
        if (
            credentials in self._rejected
            and source.accepted
            and source.accepted not in self._rejected
        ):
            credentials = source.accepted
            self._transport.log.warning("A node refused the new credentials. Trying the old ones.")
        return Attempt(
            self._transport,
            self._request,
            self._receipt,
            self._route,
            credentials,
            self._wait_end,
            self._end,
            self._check,
        )

    def _refused(self, problem: LockstepError, credentials: Credentials) -> None:
        """Raises the problem, unless another attempt may succeed."""
        self._last_problem = problem
        overloaded = problem.code in ("answers-full", "too-many-connections")
        if problem.code == "rate-limited":
            self._await_rate(problem)
        elif overloaded or problem.status in (408, 502, 503, 504):
            self._move_on(problem.code)
        elif problem.status != 401:
            self._served(credentials)
            raise self._with_outcome(problem)
        elif not self._await_credentials(credentials):
            raise self._with_outcome(problem)

    def _served(self, credentials: Credentials) -> None:
        self._transport.routes.succeeded(self._route)
        self._transport.credentials.accepted = credentials
        # An overloaded node may serve nothing but renewals and releases.
        if self._request.purpose == "call":
            self._transport.outage.end()

    def _move_on(self, reason: str) -> None:
        failed = self._route
        if reason != TIMED_OUT or self._clock() < self._end or str(failed) not in self._failures:
            self._failures[str(failed)] = reason
        self._round.add(failed)
        if reason == NO_SOCKET:
            self._shortages += 1
            # The node is not at fault, so the other calls stay with their connections to it.
            self._route = self._transport.routes.after(failed)
        else:
            if self._request.purpose == "renewal":
                self._transport.routes.clear_renewal_route(failed)
            self._route = self._transport.fail_over(failed, reason)
        if self._route in self._round:
            if set(self._failures.values()) == {UNTRUSTED}:
                raise self._unavailable(UntrustedError)
            self._round.clear()
            self._rounds += 1
            self._pause(self._backoff())

    def _backoff(self) -> float:
        """Returns the pause after a round. A long one leaves time for a last round."""
        limit = min(1.0, 0.025 * 2 ** min(self._rounds, 6))
        own = random.uniform(limit / 2, limit)
        if self._request.purpose != "call" or self._request.single_attempt:
            return own
        room = max(1.0, self._end - self._clock() - 0.5)
        return max(own, min(self._transport.outage.next_pause(), room))

    def _await_rate(self, problem: LockstepError) -> None:
        """Each node counts its own requests, so a change of nodes would evade the limit."""
        self._failures[str(self._route)] = problem.code
        spread = random.uniform(0, 0.01 * 2 ** min(self._rate_refusals, 6))
        pause = problem.problem.get("retry_after_ms", 0) / 1000 + spread
        # An attempt without time for its response would turn a refusal into an unknown outcome.
        if self._clock() + pause + min(pause, 1) >= self._end:
            raise self._unavailable()
        self._rate_refusals += 1
        self._pause(pause)

    def _await_credentials(self, rejected: Credentials) -> bool:
        """Reads the credentials again. Returns whether another attempt is worthwhile."""
        source = self._transport.credentials
        if not source.is_renewable or time.monotonic() >= self._credentials_end:
            return False
        is_first = not self._rejected
        self._rejected.add(rejected)
        if not is_first:
            self._pause(_CREDENTIALS_PAUSE)
        source.reload(self._rejected, self._deadline())
        if is_first and not self._request.awaits_credentials:
            self._credentials_end = time.monotonic() + _CREDENTIALS_WAIT
        return True

    def _check(self) -> None:
        check_process(self._pid)
        if self._transport.closed and not self._request.after_close:
            self._transport.check_open(self._outcome())
        if self._scope.is_cancelled or (self._request.cancelled and self._request.cancelled()):
            raise cancelled(self._outcome())

    def _deadline(self) -> Deadline:
        return Deadline(time.monotonic() + self._end - self._clock(), self._check)

    def _pause(self, seconds: float) -> None:
        self._deadline().at_most(time.monotonic() + seconds).wait(time.sleep)

    def _outcome(self) -> Outcome:
        is_write = self._request.method != "GET"
        return "unknown" if is_write and self._receipt.maybe_applied else "not_applied"

    def _with_outcome(self, problem: LockstepError) -> LockstepError:
        # A cluster has no stored answer to an attempt that another cluster got.
        cluster = self._transport.cluster.id
        one_cluster = self._first_cluster in ("", cluster) and not self._receipt.discarded
        if self._request.needs_key and problem.status in _STORED_REFUSALS and one_cluster:
            self._receipt.maybe_applied = False
        elif problem.outcome != "applied":
            problem.outcome = self._outcome()
        return problem

    def _timed_out(self) -> LockstepError:
        last = self._last_problem
        return self._with_outcome(last) if last and last.status == 401 else self._unavailable()

    def _unavailable(self, kind: type[UnavailableError] = UnavailableError) -> UnavailableError:
        if self._shortages and self._shortages == self._receipt.attempts:
            return no_resources("open a socket", "open files")
        tried = ", ".join(f"{route} ({reason})" for route, reason in self._failures.items())
        if last := self._last_problem:
            message = f"No node could serve the call: {tried}. {last.message}"
            return kind(last.code, message, self._outcome(), last.status, last.problem)
        if REPLACED in self._failures.values():
            message = (
                f"Only a cluster that a restore or a recovery has replaced responded: {tried}."
                " Start the nodes of the new cluster. If the recovery was a mistake, restart this"
                " program: it then accepts the old cluster."
            )
            return kind("unreachable", message, self._outcome())
        if self._foreign_status:
            message = (
                f"No node responded: {tried}. Check that each endpoint is a Lockstep node, or a"
                " proxy that reaches one and passes the headers Lockstep-*."
            )
            return kind("bad-response", message, self._outcome(), self._foreign_status)
        remedy = "Check the endpoints, and that the nodes run."
        if TLS_FAILED in self._failures.values():
            remedy = (
                "If the port has no TLS, write the endpoint with http://, which encrypts nothing."
            )
        if NO_SOCKET in self._failures.values():
            remedy = "Raise the limit of open files, or use fewer."
        if UNTRUSTED in self._failures.values():
            remedy = "Give the cluster's ca.crt, and use a host name of the node's certificate."
        message = f"No node responded: {tried or 'the timeout passed before a request'}. {remedy}"
        return kind("unreachable", message, self._outcome())
