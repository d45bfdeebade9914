"""Cancels a task: once before a loss, and again and again after it."""

import asyncio
import math
from collections.abc import Callable
from typing import Any

from .._log import Log
from ._children import unreached_children

_INTERVAL = 0.1
# Work can swallow the cancellations that arrive in some turns of its cycle.
_TURNS = 10


class Canceller:
    """Runs on the loop of the task.

    Attributes:
        count: the cancellations so far.
    """

    def __init__(
        self, task: asyncio.Task[Any], log: Log, on_cancel: Callable[[], object] = lambda: None
    ) -> None:
        self.count = 0
        self._task = task
        self._loop = task.get_loop()
        self._log = log
        self._on_cancel = on_cancel
        self._cancelled_at = -math.inf
        self._next: asyncio.Handle | None = None

    def cancel(self, message: str) -> None:
        if self._task.cancel(message):
            self.count += 1
            self._cancelled_at = self._loop.time()
            self._on_cancel()

    def insist(self, subject: str) -> None:
        """Cancels until the task ends, or until `stop`. A second call does nothing."""
        if self._next is None:
            start = max(self._loop.time(), self._cancelled_at + _INTERVAL)
            self._next = self._loop.call_at(start, self._begin, subject)

    def stop(self) -> None:
        if self._next:
            self._next.cancel()

    def _begin(self, subject: str) -> None:
        if not self._task.done():
            message = "%s is lost, but its work goes on. The client cancels it until it has ended."
            self._log.warning(message, subject)
            self._repeat(f"{subject} is lost.", _TURNS)

    def _repeat(self, message: str, turns: int) -> None:
        if self._task.done():
            return
        for child in unreached_children(self._task):
            child.cancel(message)
        self.cancel(message)
        if turns > 1:
            self._next = self._loop.call_soon(self._repeat, message, turns - 1)
        else:
            self._next = self._loop.call_later(_INTERVAL, self._repeat, message, _TURNS)
