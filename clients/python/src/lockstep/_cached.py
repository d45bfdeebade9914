"""Values whose source can be slow or fail: addresses, tokens and certificates."""

import math
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Generic, TypeVar

from ._deadline import Deadline
from ._process import Flag, PerProcess, try_start_thread

T = TypeVar("T")

# A caller that could use the previous value waits only for a load that is this fast.
_FAST_LOAD = 0.05
# Nothing can stop a load that hangs, so another one starts beside it.
_LOAD_MAX = 30.0


@dataclass
class _Load:
    started_at: float = field(default_factory=time.monotonic)
    ended_at: float = -math.inf
    ended: Flag = field(default_factory=Flag)


class Cached(Generic[T]):
    """Loads a value on another thread, and keeps the last good one.

    Attributes:
        error: the exception of the last load, if it failed.
        lacks_thread: the last load could not start.
    """

    def __init__(
        self, load: Callable[[], T], on_failure: Callable[[Exception], None], value: T | None = None
    ) -> None:
        """`on_failure` gets the first of consecutive failures."""
        self.value = value
        self.error: Exception | None = None
        self.lacks_thread = False
        self._load = load
        self._on_failure = on_failure
        self._lock = PerProcess(threading.RLock)
        self._latest: _Load | None = None

    def get(self, max_age: float, deadline: Deadline) -> T | None:
        """Waits for a slow load only if there is no value."""
        must_wait = self.value is None
        load = self.refresh(0 if must_wait else max_age)
        if not load.ended.is_set():
            limit = deadline if must_wait else deadline.at_most(load.started_at + _FAST_LOAD)
            limit.wait(load.ended.wait)
        return self.value

    def reload(self, deadline: Deadline, is_good: Callable[[], bool]) -> None:
        """Loads the value and waits for that, unless `is_good` returns True before."""
        if not is_good():
            load = self.refresh(0)
            deadline.wait(lambda timeout: is_good() or load.ended.wait(timeout))

    def refresh(self, max_age: float) -> _Load:
        """Starts a load, unless one is running or has ended within `max_age`."""
        with self._lock.get():
            latest, now = self._latest, time.monotonic()
            if latest and now < (
                latest.ended_at + max_age
                if latest.ended.is_set()
                else latest.started_at + _LOAD_MAX
            ):
                return latest
            load = _Load()
            self.lacks_thread = not try_start_thread("load", lambda: self._run(load))
            if self.lacks_thread:
                load.ended.set()
            else:
                self._latest = load
            return load

    def _run(self, load: _Load) -> None:
        try:
            value = self._load()
            with self._lock.get():
                if self._latest is load or self.value is None:
                    self.value, self.error = value, None
        except Exception as error:
            earlier, self.error = self.error, error
            if earlier is None:
                self._on_failure(error)
        finally:
            load.ended_at = time.monotonic()
            load.ended.set()
