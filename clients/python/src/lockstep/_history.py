"""The past changes of keys."""

from dataclasses import dataclass
from datetime import datetime

from ._api import Api
from ._encoding import Json, read_time
from ._request import Request
from ._watch import Change, read_change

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


def read_history(api: Api, path: str, query: Json, limit: int) -> History:
    if limit < 1:
        raise ValueError(f"limit is {limit}. Give at least 1.")
    entries: list[HistoryEntry] = []
    complete, after = True, None
    while True:
        # One more than the limit shows whether a further change exists.
        position = {"limit": min(_PAGE_MAX, limit + 1 - len(entries)), "after": after}
        page = api.call(Request("GET", path, {**query, **position})).body
        entries.extend(map(_read_entry, page["changes"]))
        complete &= page["complete"]
        if not page.get("more") or len(entries) > limit:
            more = len(entries) > limit
            return History(tuple(entries[:limit]), more, complete, page["oldest_revision"])
        after = page["next"]


def _read_entry(body: Json) -> HistoryEntry:
    change = read_change(body, body)
    return HistoryEntry(body["revision"], read_time(body), body.get("author"), change)
