"""A pool of threads."""

import math
import queue
import threading
from collections.abc import Callable

from ._process import start_thread

_IDLE_MAX = 10.0


class Workers:
    """Starts a thread when all are busy, up to a limit. An idle thread ends after a while.

    The threads are daemons. Those of a ThreadPoolExecutor would keep the program from ending.
    """

    def __init__(self, name: str, limit: float = math.inf) -> None:
        self._name = name
        self._limit = limit
        self._tasks = queue.SimpleQueue[Callable[[], None]]()
        self._lock = threading.RLock()
        self._threads = self._open_tasks = 0

    def run(self, task: Callable[[], None]) -> None:
        """The task must not raise an exception."""
        with self._lock:
            if self._threads <= self._open_tasks and self._threads < self._limit:
                start_thread(self._name, self._work)
                self._threads += 1
            self._open_tasks += 1
            self._tasks.put(task)

    def _work(self) -> None:
        while self._run_next():
            pass

    def _run_next(self) -> bool:
        """Returns False when this thread must end."""
        try:
            task = self._tasks.get(timeout=_IDLE_MAX)
        except queue.Empty:
            with self._lock:
                if self._threads <= self._open_tasks:
                    return True
                self._threads -= 1
                return False
        task()
        with self._lock:
            self._open_tasks -= 1
        return True
