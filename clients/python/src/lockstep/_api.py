"""Sends requests to a cluster, with retries and failover."""

import random
import socket
import ssl
import time
import uuid
from collections.abc import Callable
from http.client import HTTPResponse
from typing import TypeVar

from ._connection import NETWORK_ERRORS, Connection, ConnectionPool
from ._encoding import parse_json
from ._errors import CancelledError, LockstepError, Outcome, UnavailableError, error_type
from ._log import Log
from ._process import PerProcess
from ._request import Receipt, Request, Response, Stream
from ._settings import Endpoint, Settings

T = TypeVar("T")

_ATTEMPT_MIN = 0.1
# The cluster keeps a stored response for at least this long, and allows no longer attempt.
_MINUTE = 60.0
# A retry with a key gets these statuses only as the stored response to the first attempt.
_STORED_REFUSALS = (404, 409, 410, 412, 423)
_RATE_LIMITED = "rate-limited"
_UNTRUSTED = "the client does not trust its certificate"


class Api:
    """The state that the calls of one client share."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.clock = settings.clock
        self.log = Log()
        self.closed = False
        self.current = 0
        self.connections = PerProcess(lambda: ConnectionPool(settings))
        # Each session has one open request. Its next key lets the cluster delete the last answer.
        self._sessions = PerProcess(list[tuple[str, int]])

    def call(self, request: Request, receipt: Receipt | None = None) -> Response:
        """Raises a LockstepError for every status from 300 on.

        With a receipt, the cluster keeps the response that a failed call has missed.
        """
        if not request.needs_key:
            return _Call(self, request, Receipt()).run(self._read)
        sessions = self._sessions.get()
        try:
            session, number = sessions.pop()
        except IndexError:
            session, number = uuid.uuid4().hex, 1
        progress = receipt or Receipt()
        progress.key = f"lockstep-session:{session}:{number}"
        try:
            progress.response = _Call(self, request, progress).run(self._read)
            return progress.response
        finally:
            if receipt is None or receipt.response or not receipt.maybe_applied:
                sessions.append((session, number + 1))

    def open(self, request: Request) -> Stream:
        """Retries until the head of a successful response arrives."""
        return _Call(self, request, Receipt()).run(
            lambda connection, response, _: Stream(connection, response)
        )

    def fail_over(self, endpoint: Endpoint) -> None:
        """Moves to the next endpoint, unless another call has already left this one."""
        index = self.current
        if self.settings.endpoints[index] == endpoint:
            self.current = (index + 1) % len(self.settings.endpoints)

    def close(self) -> None:
        self.closed = True
        self.connections.get().close()

    def _read(self, connection: Connection, response: HTTPResponse, sent_at: float) -> Response:
        with response:
            body = parse_json(response.read())
        self.connections.get().give_back(connection)
        return Response(response.status, body, sent_at)


class _Call:
    """One request with all its attempts."""

    def __init__(self, api: Api, request: Request, receipt: Receipt) -> None:
        self._api = api
        self._request = request
        self._target = request.target()
        self._content = request.content()
        self._timeout = request.timeout or api.settings.timeout
        self._headers = dict(request.headers)
        if isinstance(request.body, dict):
            self._headers["Content-Type"] = "application/json"
        if receipt.key:
            self._headers["Idempotency-Key"] = receipt.key
        if api.settings.token:
            self._headers["Authorization"] = f"Bearer {api.settings.token}"
        self._failures: dict[str, str] = {}
        self._last_problem: LockstepError | None = None
        self._receipt = receipt

    def run(self, read: Callable[[Connection, HTTPResponse, float], T]) -> T:
        clock, endpoints = self._api.clock, self._api.settings.endpoints
        total = self._timeout + self._request.wait
        end = clock() + (min(total, _MINUTE) if self._request.needs_key else total)
        first, attempts = self._api.current, 0
        while True:
            endpoint = endpoints[(first + attempts) % len(endpoints)]
            result = self._attempt_within_rate(endpoint, end, read)
            if result is not None:
                return result
            self._api.fail_over(endpoint)
            attempts += 1
            if attempts % len(endpoints) == 0:
                if set(self._failures.values()) == {_UNTRUSTED}:
                    raise self._unavailable()
                backoff = min(1.0, 0.025 * 2 ** min(attempts // len(endpoints), 6))
                self._pause(min(random.uniform(backoff / 2, backoff), end - clock()))
            if clock() >= end:
                raise self._unavailable()

    def _attempt_within_rate(
        self, endpoint: Endpoint, end: float, read: Callable[[Connection, HTTPResponse, float], T]
    ) -> T | None:
        """Repeats an attempt at the same node while the user is over its rate limit.

        Each node counts its own requests, so a change of nodes would evade the limit.
        """
        refusals = 0
        while True:
            earlier = self._last_problem
            result = self._attempt(endpoint, end - self._api.clock(), read)
            last = self._last_problem
            if last is None or last is earlier or last.code != _RATE_LIMITED:
                return result
            spread = random.uniform(0, 0.01 * 2 ** min(refusals, 6))
            pause = last.problem.get("retry_after_ms", 0) / 1000 + spread
            if self._api.clock() + pause >= end:
                raise self._unavailable()
            self._pause(pause)
            refusals += 1

    def _attempt(
        self, endpoint: Endpoint, left: float, read: Callable[[Connection, HTTPResponse, float], T]
    ) -> T | None:
        """Returns None if another attempt may succeed."""
        self._check()
        share = self._request.attempt_timeout or self._timeout / 3
        limit = max(_ATTEMPT_MIN, min(share, left, _MINUTE))
        self._headers["Request-Timeout"] = f"{round(limit * 1000)}ms"
        # The client gives up a little later than the node, so that the node's reason arrives.
        deadline = time.monotonic() + limit + _ATTEMPT_MIN
        pool = self._api.connections.get()
        try:
            connection = pool.take(endpoint, deadline)
        except NETWORK_ERRORS as error:
            self._failures[endpoint.url] = _describe(error, "cannot connect")
            return None
        applied_before, self._receipt.maybe_applied = self._receipt.maybe_applied, True
        sent_at = self._api.clock()
        try:
            response = connection.send(
                self._request.method,
                self._target,
                self._headers,
                self._content,
                deadline + self._request.wait,
                self._check,
            )
            if response.status < 300:
                return read(connection, response, sent_at)
            problem = _problem(endpoint, response)
        except BaseException as error:
            connection.close()
            if not isinstance(error, NETWORK_ERRORS):
                raise
            pool.discard_idle()
            self._failures[endpoint.url] = _describe(error, "no complete response")
            return None
        pool.give_back(connection)
        self._receipt.maybe_applied = applied_before or problem.outcome == "unknown"
        self._refused(endpoint, problem)
        return None

    def _refused(self, endpoint: Endpoint, problem: LockstepError) -> None:
        """Raises the problem, unless another attempt may succeed."""
        overloaded = problem.code in ("answers-full", "too-many-connections", _RATE_LIMITED)
        if overloaded or problem.status in (408, 502, 503, 504):
            self._last_problem = problem
            self._failures[endpoint.url] = problem.code
            return
        stored = self._request.needs_key and problem.status in _STORED_REFUSALS
        if stored:
            self._receipt.maybe_applied = False
        elif problem.outcome != "applied":
            problem.outcome = self._outcome()
        raise problem

    def _check(self) -> None:
        if self._api.closed and not self._request.after_close:
            message = "The client is closed. Create a new one."
            raise LockstepError("closed", message, self._outcome())
        if self._request.cancelled and self._request.cancelled():
            raise CancelledError("cancelled", "The wait was cancelled.", self._outcome())

    def _pause(self, time_left: float) -> None:
        end = time.monotonic() + time_left
        while (rest := end - time.monotonic()) > 0:
            self._check()
            time.sleep(min(rest, 0.1))

    def _outcome(self) -> Outcome:
        return (
            "unknown"
            if self._receipt.maybe_applied and self._request.method != "GET"
            else "not_applied"
        )

    def _unavailable(self) -> UnavailableError:
        tried = ", ".join(f"{url} ({reason})" for url, reason in self._failures.items())
        if last := self._last_problem:
            message = f"No node could serve the call: {tried}. {last.message}"
            return UnavailableError(last.code, message, self._outcome(), last.status, last.problem)
        remedy = "Check the endpoints, and that the nodes run."
        if _UNTRUSTED in self._failures.values():
            remedy = "Give the cluster's ca.crt, and use a host name of the node's certificate."
        message = f"No node responded: {tried}. {remedy}"
        return UnavailableError("unreachable", message, self._outcome())


def _problem(endpoint: Endpoint, response: HTTPResponse) -> LockstepError:
    with response:
        status, content = response.status, response.read()
    try:
        body = parse_json(content)
        code = str(body["code"])
    except LockstepError:
        message = (
            f"{endpoint.url} responded with status {status} and no error code."
            " Check that it is a Lockstep node."
        )
        return LockstepError(
            "bad-response", message, "unknown" if status >= 500 else "not_applied", status
        )
    message = str(body.get("detail", body.get("title", code)))
    # The client manages the keys, so this advice means nothing to its user.
    message = message.replace("; a new attempt needs a new Idempotency-Key", "")
    return error_type(code)(code, message, body.get("outcome", "unknown"), status, body)


def _describe(error: BaseException, otherwise: str) -> str:
    if isinstance(error, socket.gaierror):
        return "unknown host"
    if isinstance(error, TimeoutError):
        return "timed out"
    if isinstance(error, ssl.SSLCertVerificationError):
        return _UNTRUSTED
    if isinstance(error, ssl.SSLError):
        return "TLS failed; the node may use plain http"
    return otherwise
