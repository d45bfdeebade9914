"""Lets asyncio cancel the calls that a thread makes on its behalf."""

import inspect
import threading
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeVar

from ._process import PerProcess
from ._waiting_room import Waiter

T = TypeVar("T")


@dataclass
class Scope:
    """Applies to all calls of one thread, but not to the clean-ups that they start.

    Attributes:
        queued_at: the start of the first call's timeout, on the client's clock.
        place: the file and line from which the task has called the client.
        is_cancelled: each call and wait ends with CancelledError, and sends nothing more.
        waiter: the wait for which the task has already queued in the client.
    """

    queued_at: float | None = None
    place: str = ""
    is_cancelled: bool = False
    waiter: Waiter | None = None

    def run(self, function: Callable[[], T]) -> T:
        _current.get().scope = self
        try:
            return function()
        finally:
            _current.get().scope = _NONE

    def can_cancel(self) -> bool:
        return self is not _NONE

    def start_of_call(self, now: float) -> float:
        start, self.queued_at = self.queued_at, None
        return now if start is None else start


_NONE = Scope()
# A server may patch the module `threading` for greenlets after it has forked.
_current = PerProcess(lambda: threading.local())


def current_scope() -> Scope:
    return getattr(_current.get(), "scope", _NONE)


def calling_place() -> str:
    """Returns the file and line from which this thread has entered the package."""
    frame, packages = inspect.currentframe(), (__package__, f"{__package__}.aio")
    while frame and frame.f_globals.get("__package__") in packages:
        frame = frame.f_back
    return f"{frame.f_code.co_filename}:{frame.f_lineno}" if frame else "an unknown place"
