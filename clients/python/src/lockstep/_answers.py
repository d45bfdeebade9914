"""Tells the answers of a node from those of an intermediary."""

from ._channel import NetworkError
from ._connection import Connection
from ._encoding import Json, json_object
from ._request import Request

_PROBLEM_BYTES_MAX = 1 << 20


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
        return body if is_marked or isinstance(body.get("outcome"), str) else None
    if not is_marked:
        return None
    return {} if request.is_stream else json_object(connection.read_body())


def _is_encoded(connection: Connection) -> bool:
    """The client asks for no coding, and a node uses none."""
    return any(
        (connection.header(name) or plain).strip().lower() != plain
        for name, plain in (("Content-Encoding", "identity"), ("Transfer-Encoding", "chunked"))
    )
