"""Watches of keys, and their events."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Literal

from ._api import Api
from ._encoding import Data, Json, read_key, read_time
from ._key_value import KeyValue, read_key_value
from ._stream import Stream


@dataclass(frozen=True)
class Change:
    """A change of one key.

    Attributes:
        current: the key after a put, and None after the other types.
        previous: the key before the change, in the history or in a watch with `previous=True`.
    """

    type: Literal["put", "delete", "expire"]
    key: str
    current: KeyValue | None
    previous: KeyValue | None = field(default=None, compare=False)


@dataclass(frozen=True)
class Changes:
    """All changes that one revision made to the watched keys. See KeyValue for time and author."""

    revision: int
    changes: tuple[Change, ...]
    time: datetime | None = field(default=None, compare=False)
    author: str | None = field(default=None, compare=False)


@dataclass(frozen=True)
class State:
    """All watched keys at one revision. The changes after this revision follow."""

    revision: int
    items: tuple[KeyValue, ...]


@dataclass(frozen=True)
class Reset:
    """The watch cannot continue where it was. Discard your copy: a State follows.

    The reason is "compacted", "cluster-mismatch" (restored or recreated) or "diverged".
    """

    reason: str


Event = Changes | State | Reset


class Watch(Stream[Event]):
    """An iterator of every change, once and in order. One thread iterates; any may close it.

    The iteration waits during an outage, and ends when the watch or its client is closed.
    """

    def __init__(
        self,
        api: Api,
        key: Data,
        prefix: bool,
        initial: bool,
        from_revision: int | None = None,
        previous: bool = False,
        lazy: bool = False,
    ) -> None:
        if from_revision is not None and (initial or from_revision < 1):
            raise ValueError("Give a from_revision of at least 1, or initial=True, but not both.")
        if lazy and not initial and from_revision is None:
            raise ValueError(
                "A lazy watch would miss changes until it connects."
                " Give initial=True or a from_revision."
            )
        query = {"prefix": prefix, "previous": previous or None}
        super().__init__(api, key, query, initial, from_revision, lazy)

    def _on_state(self, revision: int, items: list[Json]) -> list[Event]:
        return [State(revision, tuple(map(read_key_value, items)))]

    def _on_change(self, frame: Json) -> list[Event]:
        changes = tuple(read_change(event, frame) for event in frame["events"])
        return [Changes(frame["revision"], changes, read_time(frame), frame.get("author"))]

    def _on_reset(self, reason: str) -> list[Event]:
        return [Reset(reason)]


def read_change(event: Json, revision: Json) -> Change:
    """`revision` has the time and the author."""
    key = read_key(event, "key")
    current = read_key_value(event, key, revision) if event["type"] == "put" else None
    previous = read_key_value(event["previous"], key) if "previous" in event else None
    return Change(event["type"], key, current, previous)
