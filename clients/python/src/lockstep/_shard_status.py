"""The workers and shards of a group."""

from dataclasses import dataclass
from typing import Literal

from ._encoding import Json


@dataclass(frozen=True)
class ShardStatus:
    """One shard. It has `token` and `held_for`, in seconds, unless it is reserved or unowned."""

    number: int
    state: Literal["owned", "moving", "overdue", "reserved", "unowned"]
    worker: str | None
    token: int | None
    held_for: float | None


@dataclass(frozen=True)
class WorkerStatus:
    """A worker of a group. The times are seconds.

    Attributes:
        expires_in: the rest of its lease, or of its grace time if it is away.
        target: the number of its shards once the group is balanced.
    """

    name: str
    state: Literal["active", "away", "removed"]
    user: str | None
    weight: int
    maximum: int | None
    grace: float
    expires_in: float
    target: int
    owned: int


@dataclass(frozen=True)
class GroupStatus:
    """A group at the time of a read.

    Attributes:
        balanced: no move or reservation is open. Shards that no worker can take stay unowned.
        shards: in order. After a resize, it includes the surplus shards until their release.
    """

    count: int
    balanced: bool
    workers: tuple[WorkerStatus, ...]
    shards: tuple[ShardStatus, ...]


def read_group_status(body: Json) -> GroupStatus:
    workers, shards = map(_read_worker, body["workers"]), map(_read_shard, body["shards"])
    return GroupStatus(body["count"], body["balanced"], tuple(workers), tuple(shards))


def _read_worker(body: Json) -> WorkerStatus:
    return WorkerStatus(
        body["worker"],
        body["state"],
        body.get("user"),
        body["weight"],
        body.get("max"),
        body["grace_ms"] / 1000,
        body["expires_in_ms"] / 1000,
        body["target"],
        body["owned"],
    )


def _read_shard(body: Json) -> ShardStatus:
    held = body["held_ms"] / 1000 if "held_ms" in body else None
    return ShardStatus(body["shard"], body["state"], body.get("worker"), body.get("token"), held)
