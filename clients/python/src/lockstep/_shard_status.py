"""The workers and shards of a group."""

from dataclasses import dataclass
from typing import Literal

from ._encoding import Json, read_key


@dataclass(frozen=True)
class ShardStatus:
    """One shard. It has `token` and `held_for` unless it is reserved or unowned. Times are seconds.

    Attributes:
        failing: several workers have given it back, or no other worker can take it.
        last_error: the reason with which `failed_worker` gave it back, `failed_ago` seconds ago.
    """

    number: int
    state: Literal["owned", "moving", "overdue", "reserved", "unowned"]
    worker: str | None
    token: int | None
    held_for: float | None
    failing: bool = False
    last_error: str | None = None
    failed_worker: str | None = None
    failed_ago: float | None = None


@dataclass(frozen=True)
class WorkerStatus:
    """A worker of a group. The times are seconds.

    Attributes:
        expires_in: the rest of its lease, or of its grace time if it is away.
        target: the number of its shards once the group is balanced.
        given_back: the shards of its share that it has given back, the last with `last_error`.
        waits: the rest of its `rebalance_delay`, or of its time without shards after a crash loop.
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
    draining: bool = False
    given_back: int = 0
    last_error: str | None = None
    waits: float | None = None
    crash_loop: bool = False


@dataclass(frozen=True)
class GroupStatus:
    """A group at the time of a read. GroupSummary describes the totals.

    Attributes:
        shards: in order. After a resize, it includes the surplus shards until their release.
    """

    count: int
    balanced: bool
    workers: tuple[WorkerStatus, ...]
    shards: tuple[ShardStatus, ...]
    failing: int = 0
    given_back: int = 0
    long_reserved: int = 0
    draining: int = 0
    starts_in: float | None = None


@dataclass(frozen=True)
class GroupSummary:
    """The totals of a group. They count shards, except for `worker_count` and `draining`.

    Attributes:
        owned: includes `moving`, which includes `overdue`.
        balanced: the group has workers, each owns its share, and no shard is failing or given
            back. Shards beyond the workers' `maximum` stay unowned.
        failing: several workers have given them back, or no other worker can take them.
        given_back: a worker has given them back, and they are not failing.
        long_reserved: they have been reserved for more than a minute in all.
        starts_in: the seconds that are left of the initial delay.
    """

    name: str
    count: int
    worker_count: int
    owned: int
    moving: int
    overdue: int
    reserved: int
    unowned: int
    balanced: bool
    failing: int
    given_back: int
    long_reserved: int
    draining: int
    starts_in: float | None


def read_group_status(body: Json) -> GroupStatus:
    workers, shards = map(_read_worker, body["workers"]), map(_read_shard, body["shards"])
    return GroupStatus(
        body["count"], body["balanced"], tuple(workers), tuple(shards), **_health(body)
    )


def read_group_summary(body: Json) -> GroupSummary:
    totals = ("count", "worker_count", "owned", "moving", "overdue", "reserved", "unowned")
    fields = {name: body[name] for name in (*totals, "balanced")}
    return GroupSummary(read_key(body, "name"), **fields, **_health(body))


def _health(body: Json) -> Json:
    totals = ("failing", "given_back", "long_reserved", "draining")
    return {name: body[name] for name in totals} | {"starts_in": _seconds(body, "starts_in_ms")}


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
        body["draining"],
        body["given_back"],
        body.get("last_error"),
        _seconds(body, "waits_ms"),
        body["crash_loop"],
    )


def _read_shard(body: Json) -> ShardStatus:
    return ShardStatus(
        body["shard"],
        body["state"],
        body.get("worker"),
        body.get("token"),
        _seconds(body, "held_ms"),
        body.get("failing", False),
        body.get("last_error"),
        body.get("failed_worker"),
        _seconds(body, "failed_ms"),
    )


def _seconds(body: Json, field: str) -> float | None:
    return body[field] / 1000 if field in body else None
