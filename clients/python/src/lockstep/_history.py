"""The past changes of keys."""

from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime
from typing import TypeVar

from ._api import Api
from ._encoding import Data, Json, key_target, moment_field, read_time
from ._request import Request
from ._watch import Change, read_change

E = TypeVar("E")

_PAGE_MAX = 1000


@dataclass(frozen=True)
class HistoryEntry:
    """One change. See KeyValue for time and author."""

    revision: int
    time: datetime | None
    author: str | None
    change: Change


@dataclass(frozen=True)
class History:
    """The result of `kv.history`.

    Attributes:
        more: the limit has omitted changes.
        complete: False if the selected time begins before the history does.
        oldest_revision: the revision with which the cluster's history begins.
    """

    entries: tuple[HistoryEntry, ...]
    more: bool
    complete: bool
    oldest_revision: int


def history_request(
    name: Data, since: int | datetime | None, newest_first: bool, options: Json
) -> Request:
    path, query = key_target("/v1/changes/", name)
    query.update(options, order="newest" if newest_first else "oldest")
    return Request("GET", path, {**query, **moment_field("since", since, "since", "since_time")})


def read_history(
    api: Api, request: Request, limit: int, read: Callable[[Json], E]
) -> tuple[tuple[E, ...], bool, bool, int]:
    """Returns the attributes of a History."""
    if limit < 1:
        raise ValueError(f"limit is {limit}. Give at least 1.")
    entries: list[E] = []
    complete, after = True, None
    while True:
        # One more than the limit shows whether a further change exists.
        position = {"limit": min(_PAGE_MAX, limit + 1 - len(entries)), "after": after}
        page = api.call(replace(request, query={**request.query, **position})).body
        entries.extend(map(read, page["changes"]))
        complete &= page["complete"]
        if not page.get("more") or len(entries) > limit:
            more = len(entries) > limit
            return tuple(entries[:limit]), more, complete, page["oldest_revision"]
        after = page["next"]


def read_entry(body: Json) -> HistoryEntry:
    change = read_change(body, body)
    return HistoryEntry(body["revision"], read_time(body), body.get("author"), change)
