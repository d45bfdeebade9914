"""Lets the runner exhaust the threads of the library, and the files of one client."""

import _thread
import errno
import math
import socket
import threading
from collections.abc import Callable
from typing import Any

_start_new_thread = _thread.start_new_thread
_start = threading.Thread.start
_without_threads: set["Resources"] = set()


class Resources:
    """At the limit of files, closing a socket makes room for another."""

    def __init__(self) -> None:
        self._lock = threading.RLock()
        self._open: list[socket.socket] = []
        self._files_max = math.inf

    def change(self, command: dict[str, Any]) -> None:
        (_without_threads.discard if command.get("threads", True) else _without_threads.add)(self)
        self._files_max = math.inf if command.get("files", True) else self._count_open()

    def open_socket(self, family: int) -> socket.socket:
        with self._lock:
            if self._count_open() >= self._files_max:
                raise OSError(errno.EMFILE, "Too many open files")
            opened = socket.socket(family)
            self._open.append(opened)
            return opened

    def _count_open(self) -> int:
        with self._lock:
            self._open = [opened for opened in self._open if opened.fileno() >= 0]
            return len(self._open)


def _start_raw(target: Callable[..., object], arguments: tuple[object, ...]) -> int:
    if _without_threads:
        raise RuntimeError("can't start new thread")
    return _start_new_thread(target, arguments)


def _start_thread(thread: threading.Thread) -> None:
    if _without_threads and thread.name.startswith("lockstep-"):
        raise RuntimeError("can't start new thread")
    _start(thread)


def set_up() -> None:
    """The driver's own threads can always start."""
    _thread.start_new_thread = _start_raw
    threading.Thread.start = _start_thread
