"""Watches, which resume across connections and nodes."""

import os
import random
import threading
from dataclasses import dataclass
from typing import Literal

from ._api import Api
from ._channel import NetworkError
from ._connection import Connection
from ._encoding import Data, Json, key_target, parse_json, read_key
from ._errors import LockstepError, UnavailableError, bad_response
from ._key_value import KeyValue, read_key_value
from ._problem import describe
from ._request import Request

# A node that is in contact with the majority sends a frame at least every 5 s.
_SILENCE_MAX = 7.0


@dataclass(frozen=True)
class Change:
    """A change of one key. `current` is the key after a put, and None after the other types."""

    type: Literal["put", "delete", "expire"]
    key: str
    current: KeyValue | None


@dataclass(frozen=True)
class Changes:
    """All changes that one revision made to the watched keys."""

    revision: int
    changes: tuple[Change, ...]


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


class Watch:
    """An iterator of every change, once and in order. One thread iterates; any may close it.

    The iteration waits during an outage, and ends when the watch or its client is closed.
    """

    def __init__(
        self, api: Api, key: Data, prefix: bool, initial: bool, from_revision: int | None
    ) -> None:
        if from_revision is not None and (initial or from_revision < 1):
            raise ValueError("Give a from_revision of at least 1, or initial=True, but not both.")
        self._api = api
        self._path, self._query = key_target("/v1/watch/", key)
        self._query["prefix"] = prefix
        self._needs_state = initial
        self._from = from_revision
        self._cluster: Json = {}
        self._items: list[KeyValue] = []
        self._stream: Connection | None = None
        self._over_quota_since: float | None = None
        self._closed = False
        self._reading = threading.Lock()
        self._pid = os.getpid()
        self._is_open = False
        self._reset = self._connect()
        self._is_open = True

    def __iter__(self) -> "Watch":
        return self

    def __next__(self) -> Changes | State | Reset:
        if os.getpid() != self._pid:
            raise RuntimeError("The watch belongs to the parent process. Open a new one.")
        try:
            with self._reading:
                while not self._is_closed():
                    if event := self._advance():
                        return event
        except BaseException as error:
            # An exception such as KeyboardInterrupt can leave the stream inside a frame.
            self._disconnect()
            if not (isinstance(error, LockstepError) and self._is_closed()):
                raise
        finally:
            if self._is_closed():
                self.close()
        raise StopIteration

    def close(self) -> None:
        self._closed = True
        # A thread that is reading notices the flag, and closes the connection itself.
        if self._reading.acquire(blocking=False):
            self._disconnect()
            self._reading.release()

    def __enter__(self) -> "Watch":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _is_closed(self) -> bool:
        return self._closed or self._api.closed

    def _advance(self) -> Changes | State | Reset | None:
        if self._reset:
            reset, self._reset = self._reset, None
            return reset
        if self._stream is None:
            return self._reconnect()
        try:
            line = self._stream.read_line()
        except NetworkError as error:
            self._api.connections.get().discard_idle()
            self._leave_node(str(error))
            self._pause()
            return None
        return self._handle(parse_json(line))

    def _reconnect(self) -> Reset | None:
        try:
            return self._connect()
        except UnavailableError:
            pass
        except LockstepError as error:
            if error.status < 500 and error.status != 429:
                raise
            if error.code == "user-quota-exceeded" and self._stays_over_quota():
                raise
        self._pause()
        return None

    def _stays_over_quota(self) -> bool:
        """A short refusal is normal, because the node may still count the previous connection."""
        now = self._api.clock()
        if self._over_quota_since is None:
            self._over_quota_since = now
        return now - self._over_quota_since >= self._api.settings.timeout

    def _connect(self, demand_cluster: bool = True) -> Reset | None:
        query = {**self._query, "initial": self._needs_state or None, "from": self._from}
        if self._from is not None and demand_cluster:
            query.update(self._cluster)
        headers = {"Accept": "application/x-ndjson"}
        request = Request(
            "GET",
            self._path,
            query,
            headers=headers,
            awaits_credentials=self._is_open,
            cancelled=self._is_closed,
        )
        try:
            self._stream = self._api.open(request)
        except LockstepError as error:
            if error.status == 410 and self._from is not None:
                return self._start_again(error.code)
            if error.code == "unknown-parameter" and demand_cluster:
                # During an upgrade, an older member does not know cluster and epoch.
                return self._connect(demand_cluster=False)
            raise
        self._stream.stream(_SILENCE_MAX)
        self._items, self._over_quota_since = [], None
        header = self._stream.header
        if self._from is None or not self._cluster.get("cluster"):
            self._cluster = {
                "cluster": header("Lockstep-Cluster"),
                "epoch": header("Lockstep-Epoch"),
            }
        if self._from is None and not self._needs_state:
            revision = header("Lockstep-Revision") or ""
            if not revision.isdecimal():
                self._disconnect()
                raise bad_response("The response is not a watch")
            self._from = int(revision) + 1
        return None

    def _handle(self, frame: Json) -> Changes | State | Reset | None:
        """Ignores the frames that it does not know, which a newer node may send."""
        match frame["event"]:
            case "change":
                changes = Changes(frame["revision"], tuple(map(_change, frame["events"])))
                self._from = changes.revision + 1
                return changes
            case "progress" if self._from is not None:
                self._from = max(self._from, frame["revision"] + 1)
            case "state":
                self._items.extend(map(read_key_value, frame["items"]))
            case "synced":
                state = State(frame["revision"], tuple(self._items))
                self._from, self._needs_state, self._items = state.revision + 1, False, []
                return state
            case "gap":
                self._disconnect()
                return self._start_again("compacted")
            case "diverged":
                self._leave_node("diverged")
                return self._start_again("diverged")
            case "goodbye":
                self._leave_node("it ended the watch")
                self._api.pause(frame.get("retry_ms", 0) / 1000, self._is_closed)
            case "denied":
                self._denied(frame)
        return None

    def _denied(self, frame: Json) -> None:
        """After its token has expired, a watch resumes with the next one."""
        status = 403 if frame["code"] == "forbidden" else 401
        if status == 403 or not self._api.credentials.is_renewable:
            message = f"The watch has ended: {describe(frame)}."
            raise LockstepError(frame["code"], message, status=status, problem=frame)
        self._disconnect()
        self._pause()

    def _start_again(self, reason: str) -> Reset | None:
        """A reader that already waits for the whole state needs no notice."""
        reset = None if self._needs_state else Reset(reason)
        self._from, self._needs_state = None, True
        return reset

    def _leave_node(self, reason: str) -> None:
        if self._stream:
            self._api.fail_over(self._stream.route, reason)
        self._disconnect()

    def _disconnect(self) -> None:
        stream, self._stream = self._stream, None
        if stream:
            stream.close()

    def _pause(self) -> None:
        """Keeps a watch from spinning, and spreads the clients of a failed node over time."""
        self._api.pause(random.uniform(0.05, 0.25), self._is_closed)


def _change(event: Json) -> Change:
    current = read_key_value(event) if event["type"] == "put" else None
    return Change(event["type"], read_key(event, "key"), current)
