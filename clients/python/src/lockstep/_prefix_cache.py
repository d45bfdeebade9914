"""A local copy of the keys with a prefix."""

import os
import threading
import time
from collections.abc import Callable

from ._api import Api
from ._deadline import Deadline
from ._encoding import Data, Duration, seconds, to_bytes
from ._errors import LockstepError, UnavailableError, client_closed
from ._key_value import KeyValue
from ._process import Flag, start_thread
from ._stream import SILENCE_MAX
from ._watch import Changes, Event, Reset, State, Watch

Listener = Callable[[Event], object]
EndListener = Callable[[BaseException], object]


class _WatchWithProgress(Watch):
    """Reports progress as a revision without changes."""

    def _on_progress(self, revision: int) -> list[Event]:
        return [Changes(revision, ())]


class PrefixCache:
    """The keys with a prefix, which a thread keeps up to date. Reads send no request.

    During an outage it keeps its last state. If its watch ends, for example because the user has
    lost a permission, each read raises that error.
    """

    def __init__(self, api: Api, prefix: Data) -> None:
        self._api = api
        self._pid = os.getpid()
        # Listeners run with the first lock and without the second, so they do not delay reads.
        self._delivery, self._lock = threading.RLock(), threading.RLock()
        self._listeners: list[Listener] = []
        self._end_listeners: list[EndListener] = []
        self._final_error: BaseException | None = None
        self._items: dict[bytes, KeyValue] = {}
        self._revision = 0
        self._confirmed_at = api.clock()
        self._awaits_state = True
        self._failure: BaseException | None = None
        self._advanced = Flag()
        self._watch = _WatchWithProgress(api, prefix, prefix=True, initial=True)
        try:
            start_thread("cache", self._follow)
            if not self.await_revision(0, api.settings.timeout):
                message = "No node sent all keys of the prefix in time. Raise the timeout."
                raise UnavailableError("unreachable", message)
        except BaseException:
            self.close()
            raise

    @property
    def revision(self) -> int:
        """The revision that the copy shows."""
        self._check()
        return self._revision

    @property
    def is_connected(self) -> bool:
        """Whether a node has confirmed the copy within the last 7 s."""
        has_ended = self._failure or self._api.closed or os.getpid() != self._pid
        is_recent = self._api.clock() - self._confirmed_at < SILENCE_MAX
        return is_recent and not has_ended and not self._awaits_state

    def get(self, key: Data) -> KeyValue | None:
        """Takes the whole key, with the prefix."""
        self._check()
        with self._lock:
            return self._items.get(to_bytes(key))

    def items(self) -> list[KeyValue]:
        """Returns all keys in order, as of one revision."""
        self._check()
        with self._lock:
            items = self._items.copy()
        return [items[key] for key in sorted(items)]

    def await_revision(self, revision: int, wait: Duration) -> bool:
        """Returns whether the copy has reached the revision in time, such as that of a write."""

        def has_reached(timeout: float) -> bool:
            advanced = self._advanced
            if self.revision < revision or self._awaits_state:
                advanced.wait(timeout)
            return self.revision >= revision and not self._awaits_state

        deadline = Deadline(time.monotonic() + seconds("wait", wait), self._api.check_wait)
        return has_reached(0) or deadline.wait(has_reached)

    def add_listener(self, listener: Listener) -> None:
        """Passes the present State at once, and then each event on the thread of the cache."""
        self._check()
        with self._delivery:
            listener(State(self._revision, tuple(self.items())))
            self._listeners.append(listener)

    def on_end(self, listener: EndListener) -> None:
        """Passes the error that reads raise once the updates have ended, also after `close`.

        It calls the listener once: on the thread of the cache, or at once if they have ended.
        """
        self._check_process()
        with self._lock:
            if (error := self._final_error) is None:
                self._end_listeners.append(listener)
                return
        listener(error)

    def close(self) -> None:
        self._end(LockstepError("closed", "The cache is closed. Create a new one."))
        if os.getpid() == self._pid:
            self._watch.close()

    def __enter__(self) -> "PrefixCache":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _check_process(self) -> None:
        if os.getpid() != self._pid:
            raise RuntimeError("The cache belongs to the parent process. Create a new one.")

    def _check(self) -> None:
        self._check_process()
        self._api.check_open()
        if self._failure:
            raise self._failure.with_traceback(None)

    def _end(self, failure: BaseException) -> None:
        self._failure = self._failure or failure
        self._advanced.set()

    def _follow(self) -> None:
        try:
            for event in self._watch:
                with self._delivery:
                    self._apply(event)
                    if not isinstance(event, Changes) or event.changes:
                        for listener in self._listeners.copy():
                            self._api.log.call_listener(listener, event)
        except BaseException as error:
            self._end(error)
        finally:
            self._watch.close()
            with self._lock:
                final_error = self._final_error = self._failure or client_closed()
            for end_listener in self._end_listeners:
                self._api.log.call_listener(end_listener, final_error)

    def _apply(self, event: Event) -> None:
        with self._lock:
            if isinstance(event, State):
                self._items = {to_bytes(item.key): item for item in event.items}
                self._revision, self._awaits_state = event.revision, False
            elif isinstance(event, Reset):
                self._awaits_state = True
            else:
                for change in event.changes:
                    if change.current:
                        self._items[to_bytes(change.key)] = change.current
                    else:
                        self._items.pop(to_bytes(change.key), None)
                self._revision = max(self._revision, event.revision)
            self._confirmed_at = self._api.clock()
        advanced, self._advanced = self._advanced, Flag()
        advanced.set()
