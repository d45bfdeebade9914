"""Threads, and state that a forked process must not share with its parent."""

import os
import threading
from collections.abc import Callable
from typing import Generic, TypeVar

T = TypeVar("T")


def start_thread(name: str, target: Callable[[], object]) -> None:
    threading.Thread(target=target, name=f"lockstep-{name}", daemon=True).start()


class PerProcess(Generic[T]):
    """Holds a value, and creates a new one in a forked process."""

    def __init__(self, create: Callable[[], T]) -> None:
        self._create = create
        self._values = {os.getpid(): create()}

    def get(self) -> T:
        pid = os.getpid()
        if pid not in self._values:
            self._values.setdefault(pid, self._create())
        return self._values[pid]
