"""The requests and responses of the HTTP API."""

import json
import math
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal
from urllib.parse import quote, urlencode

from ._encoding import Json, without_none

Purpose = Literal["call", "renewal", "release", "cleanup"]


@dataclass(frozen=True)
class Request:
    """A request, and the rules for its attempts. Parameters and fields with None are left out.

    Attributes:
        repeatable: a second application does no harm, so the write needs no Idempotency-Key.
        wait: the time for which a node may hold the request back. The timeouts allow for it.
            A request with a body has it there, and repeats it unchanged in each attempt.
        single_attempt: the call fails instead of making a second attempt.
        timeout: the time for all attempts, in place of the client's.
        attempt_timeout: the time for one attempt, in place of a third of the timeout.
        deadline: ends the call before its timeout, on the client's clock.
        awaits_credentials: after a 401, the call looks for new credentials until its timeout.
        cancelled: ends the call when it returns True.
        after_close: the call also runs on a closed client.
        purpose: renewals and releases may use the reserved connections, and a clean-up only
            if it gets no socket.
        skips_queue: the call is urgent and rare, so it waits for no other call.
        is_stream: the caller reads the body of a successful response.
    """

    method: str
    path: str
    query: Json = field(default_factory=dict)
    body: Json | bytes | None = None
    headers: dict[str, str] = field(default_factory=dict)
    repeatable: bool = False
    wait: float = 0
    single_attempt: bool = False
    timeout: float | None = None
    attempt_timeout: float | None = None
    deadline: float = math.inf
    awaits_credentials: bool = False
    cancelled: Callable[[], bool] | None = None
    after_close: bool = False
    purpose: Purpose = "call"
    skips_queue: bool = False
    is_stream: bool = False

    @property
    def needs_key(self) -> bool:
        return self.method != "GET" and not self.repeatable

    @property
    def needs_leader(self) -> bool:
        """The poll of a ticket goes through the log, as a write does."""
        return self.method != "GET" or "ticket" in self.query

    @property
    def may_demand_cluster(self) -> bool:
        return self.needs_leader and self.path.startswith("/v1/") and "cluster" not in self.query

    def target(self, wait: float, cluster: str | None = None) -> str:
        """`wait` is the part of the request's wait that is left for this attempt.

        With `cluster`, only a node of that cluster may apply the request.
        """
        waiting = {"wait": _wait_text(wait) if self.body is None else None}
        demand = {"cluster": cluster} if cluster else {}
        query = {
            name: str(value).lower() if isinstance(value, bool) else value
            for name, value in without_none({**self.query, **waiting, **demand}).items()
        }
        return f"{self.path}?{urlencode(query, quote_via=quote)}" if query else self.path

    def content(self) -> bytes | None:
        if isinstance(self.body, dict):
            fields = without_none({**self.body, "wait": _wait_text(self.wait)})
            return json.dumps(fields, ensure_ascii=False).encode()
        return self.body


def _wait_text(wait: float) -> str | None:
    return f"{math.ceil(wait * 1000)}ms" if wait else None


@dataclass(frozen=True)
class Response:
    """A successful response.

    Attributes:
        sent_at: the time on the client's clock before its attempt.
        is_retry: an earlier attempt has failed, and its request may still arrive.
        cluster: the id of the cluster that has responded.
    """

    status: int
    body: Json
    sent_at: float
    is_retry: bool = False
    cluster: str = ""


@dataclass
class Receipt:
    """The progress of a call, which its caller still has if an exception ends the call.

    Attributes:
        key: the Idempotency-Key, if the call has one.
        maybe_applied: an attempt may have changed the cluster.
        discarded: an attempt may have changed a replaced cluster.
    """

    key: str = ""
    maybe_applied: bool = False
    response: Response | None = None
    attempts: int = 0
    discarded: bool = False
