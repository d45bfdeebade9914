"""The holders and the queue of a lock."""

from dataclasses import dataclass

from ._api import Api
from ._encoding import Json
from ._grant import Target
from ._request import Request


@dataclass(frozen=True)
class Holder:
    """A holder of a lock. `user` owns its lease, and the times are seconds."""

    owner: str
    user: str | None
    token: int
    shared: bool
    held_for: float
    expires_in: float


@dataclass(frozen=True)
class Waiter:
    """A request in the queue of a lock. `waiting_for` is in seconds."""

    owner: str
    user: str | None
    shared: bool
    waiting_for: float


@dataclass(frozen=True)
class LockStatus:
    """A lock at the time of a read. Each tuple has at most 1,000 items; the numbers count all."""

    holders: tuple[Holder, ...]
    holder_count: int
    queue: tuple[Waiter, ...]
    queue_length: int


def read_lock_status(api: Api, name: str) -> LockStatus:
    body = api.call(Request("GET", Target("lock", (name,)).path())).body
    # The fields of an exclusive holder are in the lock itself.
    holders = body.get("holders", [body] if "token" in body else [])
    return LockStatus(
        tuple(_read_holder(holder, body.get("mode") == "shared") for holder in holders),
        body.get("holder_count", len(holders)),
        tuple(map(_read_waiter, body["queue"])),
        body["queue_length"],
    )


def _read_holder(body: Json, shared: bool) -> Holder:
    held_for, expires_in = (body.get(field, 0) / 1000 for field in ("held_for_ms", "expires_in_ms"))
    return Holder(
        body.get("owner", ""), body.get("user"), body["token"], shared, held_for, expires_in
    )


def _read_waiter(body: Json) -> Waiter:
    return Waiter(body["owner"], body.get("user"), body["mode"] == "shared", body["age_ms"] / 1000)
