"""Runs the callbacks of grants and leases."""

import contextlib
from collections import deque
from functools import partial

from ._errors import NoResourcesError
from ._process import start_thread
from ._reserve import Reserve
from ._timer import Callback


class Callbacks:
    """Each callback gets a new thread, so it may block. Without one, it waits in a queue."""

    def __init__(self, reserve: Reserve) -> None:
        self._reserve = reserve
        self._standby = reserve.new_pool("warning", 1)
        self._warnings = deque[Callback]()
        self._others = deque[Callback]()

    def warn(self, callback: Callback) -> None:
        """For doubt and loss, which the reserved thread reports if no other can start."""
        if not self._start(callback, self._warnings):
            self._standby.submit(partial(_run_next, self._warnings))

    def call(self, callback: Callback) -> None:
        """For callbacks that can wait until threads start again."""
        self._start(callback, self._others)

    def tick(self) -> None:
        with contextlib.suppress(NoResourcesError):
            for queued in (self._warnings, self._others):
                for _ in range(len(queued)):
                    start_thread("callback", partial(_run_next, queued))

    def is_busy(self) -> bool:
        return bool(self._warnings or self._others)

    def _start(self, callback: Callback, queued: deque[Callback]) -> bool:
        try:
            start_thread("callback", callback)
        except NoResourcesError:
            queued.append(callback)
            self._reserve.revive()
            return False
        return True


def _run_next(queued: deque[Callback]) -> None:
    try:
        callback = queued.popleft()
    except IndexError:
        return  # Another thread was faster.
    callback()
