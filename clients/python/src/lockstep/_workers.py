"""A pool of threads."""

import contextlib
import math
import queue
import threading
from collections.abc import Callable
from functools import partial

from ._errors import NoResourcesError
from ._process import run_guarded, start_thread

Task = Callable[[], object]

_IDLE_MAX = 10.0


class Workers:
    """Starts a thread when all are busy, up to a limit. An idle thread ends after a while.

    The threads are daemons. Those of a ThreadPoolExecutor would keep the program from ending.
    No exception of a task ends them.
    """

    def __init__(self, name: str, limit: float = math.inf) -> None:
        self._name = name
        self._limit = limit
        self._tasks = queue.SimpleQueue[Task | None]()
        self._lock = threading.RLock()
        self._threads: set[object] = set()
        self._open_tasks = self._threads_min = 0

    def run(self, task: Task, may_queue: bool = False) -> None:
        """Raises NoResourcesError if the task needs a new thread and gets none.

        Args:
            may_queue: the task then waits for a busy thread, if there is one.
        """
        with self._lock:
            try:
                self._grow(self._open_tasks + 1)
            except NoResourcesError:
                if not (may_queue and self._threads):
                    raise
            self._open_tasks += 1
            self._tasks.put(task)

    def submit(self, task: Task) -> bool:
        """Never fails. Returns False if the task must wait until a first thread can start."""
        with self._lock:
            self._open_tasks += 1
            self._tasks.put(task)
            self.catch_up()
            return bool(self._threads)

    def catch_up(self) -> None:
        """Starts the threads that could not start earlier, if that is possible now."""
        with self._lock, contextlib.suppress(NoResourcesError):
            self._grow(self._open_tasks)

    def reserve(self, count: int = 1) -> None:
        """Keeps this many threads until `dismiss`, or raises NoResourcesError."""
        with self._lock:
            self._threads_min = count
            self._grow(count)

    def dismiss(self) -> None:
        """Ends the idle threads."""
        with self._lock:
            self._threads_min = 0
            for _ in range(len(self._threads)):
                self._tasks.put(None)

    def _grow(self, count: int) -> None:
        while len(self._threads) < min(count, self._limit):
            thread = object()
            start_thread(self._name, partial(self._work, thread))
            self._threads.add(thread)

    def _work(self, thread: object) -> None:
        with self._lock:
            self._threads.add(thread)  # An interrupt may have kept the starter from this.
        while self._run_next(thread):
            pass

    def _run_next(self, thread: object) -> bool:
        """Returns False when this thread must end."""
        try:
            task = self._tasks.get(timeout=_IDLE_MAX)
        except queue.Empty:
            task = None
        if task:
            run_guarded(task)
        with self._lock:
            if task:
                self._open_tasks -= 1
            elif len(self._threads) > max(self._open_tasks, self._threads_min):
                self._threads.remove(thread)
                return False
        return True
