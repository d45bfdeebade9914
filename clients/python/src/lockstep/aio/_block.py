"""Cancels the block of a grant in doubt."""

import asyncio
import sys
import weakref
from functools import partial
from typing import Any

from .._timer import GrantState, LeaseTimer
from ._callbacks import at_once
from ._canceller import Canceller

if sys.version_info >= (3, 11):

    def _count_cancellations(task: asyncio.Task[Any], change: int) -> int:
        """Returns the number of open cancellations, after one was added or taken back."""
        return task.uncancel() if change < 0 else task.cancelling()

else:
    _cancellations = weakref.WeakKeyDictionary[asyncio.Task[Any], int]()

    def _count_cancellations(task: asyncio.Task[Any], change: int) -> int:
        """Python 3.10 has no such count. This one knows only the cancellations by blocks."""
        _cancellations[task] = _cancellations.get(task, 0) + change
        return _cancellations[task]


class Block:
    """The time that the present task spends in an `async with` block."""

    def __init__(self, timer: LeaseTimer) -> None:
        task = asyncio.current_task()
        if task is None:
            raise RuntimeError("Doubt could not cancel this block. Enter it in a task.")
        self._canceller = Canceller(task, timer, partial(_count_cancellations, task, 1))
        self._task = task
        self._timer = timer
        self._earlier_cancellations = _count_cancellations(task, 0)
        self._is_running = True
        timer.on_doubt(at_once(self._cancel))
        timer.on_lost(at_once(self._insist))

    @property
    def was_cancelled(self) -> bool:
        return self._canceller.count > 0

    def end(self) -> bool:
        """Takes its cancellations back. Returns whether there were any, and no others."""
        self._is_running = False
        self._canceller.stop()
        for _ in range(self._canceller.count):
            _count_cancellations(self._task, -1)
        has_others = _count_cancellations(self._task, 0) > self._earlier_cancellations
        return self.was_cancelled and not has_others

    def _cancel(self) -> None:
        # This runs on the loop, so the task is suspended and gets the exception inside the block.
        is_needed = self._is_running and self._timer.state() is not GrantState.RELEASED
        if is_needed and not self.was_cancelled:
            self._canceller.cancel(f"{self._timer.subject} is in doubt.")

    def _insist(self) -> None:
        if self._is_running:
            self._canceller.insist(self._timer.subject)
