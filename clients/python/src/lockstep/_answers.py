"""Tells the answers of a node from those of an intermediary."""

import re

from ._channel import NetworkError
from ._connection import Connection
from ._encoding import Json, json_object
from ._request import Request

_PROBLEM_BYTES_MAX = 1 << 20
_UNMARKED_BYTES_MAX = 32 << 20
# A proxy may hide the headers Lockstep-*. Most responses then show a node by one of these numbers.
_NUMBERS = ("revision", "mod_revision", "ttl_ms")
# The other responses: a pattern for the method and the path, and one for each necessary field.
_FIELDS = {
    "POST /v1/ids/.+:next": {"first": r"\d+", "last": r"\d+"},
    "GET /v1/once/.+": {"state": "free|running|done"},
    "POST /v1/jobs/.+:fail": {"state": "failed"},
    "POST /v1/jobs/.+:(pause|resume)": {"paused": "True|False"},
    "POST /v1/once/.+:reopen": {"state": "free"},
    "POST /v1/once/.+:done": {"state": "done", "token": r"\d+"},
    "GET /v1/shards/.+": {"count": r"\d+", "worker_count": r"\d+"},
    "POST /v1/shards/.+:release": {"released": r"\d+"},
    "POST /v1/shards/.+:give-back": {"moving": r"\d+"},
    "POST /v1/shards/.+:drain": {"owned": r"\d+"},
    "POST /v1/shards/.+:remove": {"worker": ".+", "expires_in_ms": r"\d+"},
    "POST /v1/shards/.+:resize": {"count": r"\d+"},
    "POST /v1/shards/.+:sign": {"grant": ".+"},
    "DELETE /v1/(once|shards|worker-ids)/.+": {"deleted": r"\d+"},
}
# The status and code of the refusals that no intermediary sends. A mock may omit their outcome.
_REFUSALS = (
    "(409|422) (?!.*-not-found)[a-z]+(-[a-z]+)+"
    "|410 (lease-expired|ticket-ended|compacted|cluster-mismatch)"
    "|412 (revision-mismatch|key-exists|key-missing|stale-token)|423 (lock-held|period-running)"
    "|404 (key|lease|latch|name|group|worker|node|session|member|request|ticket|candidate)"
    "-not-found|404 (election-vacant|no-such-route|unknown-verb)"
)


class ForeignResponseError(NetworkError):
    """The response is not Lockstep's, so it says nothing about the outcome of the request."""

    def __init__(self, status: int) -> None:
        super().__init__(f"status {status}, not from Lockstep")
        self.status = status


def read_answer(connection: Connection, status: int, request: Request) -> Json:
    """Returns the body, or raises ForeignResponseError. A stream's body stays in the connection."""
    body = _read_own(connection, status, request)
    if body is None:
        raise ForeignResponseError(status)
    return body


def _read_own(connection: Connection, status: int, request: Request) -> Json | None:
    if status < 200 or status == 204 or _is_encoded(connection):
        return None
    is_marked = bool(connection.header("Lockstep-Node") or connection.header("Lockstep-Revision"))
    if status >= 300:
        body = json_object(connection.read_body(_PROBLEM_BYTES_MAX))
        if body is None or not isinstance(body.get("code"), str):
            return None
        is_own = is_marked or isinstance(body.get("outcome"), str)
        return body if is_own or re.fullmatch(_REFUSALS, f"{status} {body['code']}") else None
    if is_marked:
        return {} if request.is_stream else json_object(connection.read_body())
    if request.is_stream:
        media_type = connection.header("Content-Type") or ""
        return {} if media_type.startswith("application/x-ndjson") else None
    body = json_object(connection.read_body(_UNMARKED_BYTES_MAX))
    if request.path in ("/livez", "/readyz"):
        # A proxy's own health check can have the same short body.
        has_checks = body and body.get("status") == "ok" and "checks" in body
        return body if has_checks or connection.header("Request-Id") else None
    return body if body and _has_fields_of_route(body, f"{request.method} {request.path}") else None


def _has_fields_of_route(body: Json, route: str) -> bool:
    return any(type(body.get(name)) in (int, float) for name in _NUMBERS) or any(
        re.fullmatch(pattern, route) and _has_fields(body, fields)
        for pattern, fields in _FIELDS.items()
    )


def _has_fields(body: Json, fields: dict[str, str]) -> bool:
    return all(
        name in body and re.fullmatch(pattern, str(body[name]), re.DOTALL)
        for name, pattern in fields.items()
    )


def _is_encoded(connection: Connection) -> bool:
    """The client asks for no coding, and a node uses none."""
    return any(
        (connection.header(name) or plain).strip().lower() != plain
        for name, plain in (("Content-Encoding", "identity"), ("Transfer-Encoding", "chunked"))
    )
