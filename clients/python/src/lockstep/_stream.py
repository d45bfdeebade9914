"""The stream of a watch, which resumes across connections and nodes."""

import contextlib
import os
import random
import threading
import time
from abc import ABC, abstractmethod
from typing import Any, Generic, TypeVar

from ._api import Api
from ._channel import BROKEN, NetworkError
from ._connection import Connection
from ._encoding import Data, Json, json_object, key_target
from ._errors import LockstepError, UnavailableError, bad_response
from ._problem import describe
from ._request import Request

E = TypeVar("E")
S = TypeVar("S", bound="Stream[Any]")

# A node that is in contact with the majority sends a frame at least every 5 s.
SILENCE_MAX = 7.0


class Stream(ABC, Generic[E]):
    """An iterator of events. A subclass turns each kind of frame into one event or none."""

    def __init__(
        self,
        api: Api,
        key: Data,
        query: Json,
        initial: bool,
        from_revision: int | None,
        lazy: bool = False,
    ) -> None:
        """`lazy` leaves the first connection to the iteration, which waits out an outage."""
        api.check_open()
        self._api = api
        self._path, self._query = key_target("/v1/watch/", key)
        self._query.update(query)
        self._needs_state = initial
        self._from = from_revision
        self._cluster: Json = {}
        self._items: list[Json] = []
        self._stream: Connection | None = None
        self._over_quota_since: float | None = None
        self._closed = False
        self._reading = threading.Lock()
        self._pid = os.getpid()
        self._is_open = False
        self._moves = 0
        self._reset = [] if lazy else self._connect()
        self._is_open = True

    def __iter__(self: S) -> S:
        return self

    def __next__(self) -> E:
        if events := self._take(may_wait=True):
            return events[0]
        raise StopIteration

    def close(self) -> None:
        self._closed = True
        # A thread that is reading notices the flag, and closes the connection itself.
        if self._reading.acquire(blocking=False):
            self._disconnect()
            self._reading.release()

    def __enter__(self: S) -> S:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    @abstractmethod
    def _on_state(self, revision: int, items: list[Json]) -> list[E]: ...

    @abstractmethod
    def _on_change(self, frame: Json) -> list[E]: ...

    def _on_reset(self, reason: str) -> list[E]:
        return []

    def _on_progress(self, revision: int) -> list[E]:
        return []

    def _is_closed(self) -> bool:
        return self._closed or self._api.closed

    def _take(self, may_wait: bool) -> list[E]:
        """Returns the next event. Returns none at the end, or if it would have to wait."""
        if os.getpid() != self._pid:
            raise RuntimeError("The watch belongs to the parent process. Open a new one.")
        try:
            with self._reading:
                while not self._is_closed():
                    if not may_wait:
                        return self._advance_at_once()
                    if events := self._advance():
                        return events
        except BaseException as error:
            # An exception such as KeyboardInterrupt can leave the stream inside a frame.
            self._disconnect()
            if not (isinstance(error, LockstepError) and self._is_closed()):
                raise
        finally:
            if self._is_closed():
                self.close()
        return []

    def _has_line(self) -> bool:
        stream = self._stream
        return stream is not None and stream.peek_line() is not None

    def _has_moved(self) -> bool:
        return self._from is not None and self._moves != self._api.mover.moves

    def _advance_at_once(self) -> list[E]:
        """Takes a change that has arrived. All else stays for `_advance`, because it may pause."""
        if self._stream is None or self._has_moved():
            return []
        frame = json_object(self._stream.peek_line() or b"")
        if frame is None or frame.get("event") != "change":
            return []
        try:
            self._stream.read_line()
        except NetworkError:
            return []
        return self._handle(frame)

    def _advance(self) -> list[E]:
        if self._reset:
            reset, self._reset = self._reset, []
            return reset
        if self._has_moved():
            self._disconnect()
        if self._stream is None:
            return self._reconnect()
        try:
            frame = json_object(self._stream.read_line())
            if frame is None or "event" not in frame:
                raise NetworkError(BROKEN)  # An intermediary has put its own text in the stream.
        except NetworkError as error:
            self._api.connections.get().close_stale(time.monotonic(), "call")
            self._leave_node(str(error))
            self._pause()
            return []
        return self._handle(frame)

    def _reconnect(self) -> list[E]:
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
        self._api.pause(self._api.outage.next_pause(), self._is_closed)
        return []

    def _stays_over_quota(self) -> bool:
        """A short refusal is normal, because the node may still count the previous connection."""
        now = self._api.clock()
        if self._over_quota_since is None:
            self._over_quota_since = now
        return now - self._over_quota_since >= self._api.settings.timeout

    def _connect(self) -> list[E]:
        self._moves = self._api.mover.moves
        query = {**self._query, "initial": self._needs_state or None, "from": self._from}
        if self._from is not None:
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
        except UnavailableError:
            raise  # Its status may be that of an intermediary.
        except LockstepError as error:
            if error.status == 410 and self._from is not None:
                return self._start_again(error.code)
            raise
        self._stream.stream(SILENCE_MAX)
        self._items, self._over_quota_since = [], None
        header = self._stream.header
        if not self._cluster and self._starts_in_the_future(header("Lockstep-Revision")):
            self._disconnect()
            return self._start_again("cluster-mismatch")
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
        return []

    def _starts_in_the_future(self, revision_of_node: str | None) -> bool:
        """Returns whether the program's revision is from another cluster.

        A node would wait for it in silence. The node may only be behind, so a linearizable read
        decides, which needs no permission.
        """
        if not self._is_beyond(revision_of_node):
            return False
        try:
            read = Request("GET", "/v1/auth", cancelled=self._is_closed)
            with contextlib.closing(self._api.open(read)) as response:
                return self._is_beyond(response.header("Lockstep-Revision"))
        except BaseException:
            self._disconnect()
            raise

    def _is_beyond(self, revision: str | None) -> bool:
        if self._from is None or revision is None or not revision.isdecimal():
            return False
        return self._from > int(revision) + 1

    def _handle(self, frame: Json) -> list[E]:
        """Ignores the frames that it does not know, which a newer node may send."""
        match frame["event"]:
            case "change":
                events = self._on_change(frame)
                self._from = frame["revision"] + 1
                return events
            case "progress" if self._from is not None:
                self._from = max(self._from, frame["revision"] + 1)
                return self._on_progress(frame["revision"])
            case "state":
                self._items.extend(frame["items"])
            case "synced":
                events = self._on_state(frame["revision"], self._items)
                self._from, self._needs_state, self._items = frame["revision"] + 1, False, []
                return events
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
        return []

    def _denied(self, frame: Json) -> None:
        """After its token has expired, a watch resumes with the next one."""
        status = 403 if frame["code"] == "forbidden" else 401
        if status == 403 or not self._api.credentials.is_renewable:
            message = f"The watch has ended: {describe(frame)}."
            raise LockstepError(frame["code"], message, status=status, problem=frame)
        self._disconnect()
        self._pause()

    def _start_again(self, reason: str) -> list[E]:
        """A reader that already waits for the whole state needs no notice."""
        reset = [] if self._needs_state else self._on_reset(reason)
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
