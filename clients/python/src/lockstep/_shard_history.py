"""The past changes of a group of shards."""

from dataclasses import dataclass
from datetime import datetime

from ._encoding import Json, read_time


@dataclass(frozen=True)
class GroupChange:
    """One change. See KeyValue for time and author.

    Attributes:
        type: the type of the event in the HTTP API, such as "joined" or "acquired".
        count: the number of shards in the group.
        shards: the numbers of the shards that the change concerns.
        token: the token of acquired shards.
        reason: the error with which the worker gave the shards back.
    """

    revision: int
    time: datetime | None
    author: str | None
    type: str
    count: int
    worker: str | None
    shards: tuple[int, ...]
    token: int | None
    reason: str | None


@dataclass(frozen=True)
class GroupHistory:
    """The result of `ShardGroup.history`. The attributes are those of History."""

    entries: tuple[GroupChange, ...]
    more: bool
    complete: bool
    oldest_revision: int


def read_group_change(body: Json) -> GroupChange:
    return GroupChange(
        body["revision"],
        read_time(body),
        body.get("author"),
        body["type"],
        body["count"],
        body.get("worker"),
        tuple(body.get("shards", ())),
        body.get("token"),
        body.get("reason"),
    )
