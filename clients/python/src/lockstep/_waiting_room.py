"""Bounds the waits that a client has in the cluster. Further ones queue in the client."""

import os
import threading
from collections import OrderedDict
from collections.abc import Callable, Hashable
from typing import TYPE_CHECKING

from ._errors import BusyError, UnavailableError, cancelled
from ._process import Flag, check_process
from ._slots import Slots

if TYPE_CHECKING:
    from ._transport import Transport

_PER_LINE_MAX = 32
_FOLLOWERS_MAX = 128
_POLLS_MAX = 256
_EARLY_POLLS_MAX = 64
_SHORT_REQUESTS_MAX = 64
_CANCEL_INTERVAL = 0.1
_SLEEP_MAX = 3600.0


class _Line:
    """The waiters that are interchangeable in the cluster's queue.

    Attributes:
        overdue: the queued waiters whose time is over, and who need only to know why.
    """

    def __init__(self, key: Hashable) -> None:
        self.key = key
        self.admitted: dict[Waiter, None] = {}
        self.queued = OrderedDict[Waiter, None]()
        self.overdue: dict[Waiter, None] = {}


class Waiter:
    """One acquire with a wait.

    Attributes:
        end: the end of the wait, on the client's clock.
        is_told_busy: the last thing that it has heard from the cluster is that it must wait.
    """

    def __init__(self, room: "WaitingRoom", key: Hashable, subject: str, wait: float) -> None:
        self.room = room
        self.holding = ""  # the grants that the caller keeps meanwhile
        self.key = key
        self.end = room.transport.clock() + wait
        self.is_admitted = self.is_told_busy = self._has_queued = False
        self.line: _Line | None = None
        self.wake: Callable[[], bool] = lambda: True
        self._subject = subject

    def await_turn(self, cancel: threading.Event | None) -> None:
        """Blocks until it is admitted. It polls only for `cancel`."""
        woken = Flag()

        def wake() -> bool:
            woken.set()
            return True

        self.room.enter(self, wake)
        while (sleep := self.time_to_sleep()) is not None:
            if cancel and cancel.is_set():
                raise cancelled()
            woken.wait(min(sleep, _CANCEL_INTERVAL) if cancel else sleep)
            woken.clear()

    def time_to_sleep(self) -> float | None:
        """Returns None if it is admitted, and raises the error that ends a wait in the client."""
        transport = self.room.transport
        transport.check_open()
        check_process(self.room.pid)
        if self.is_admitted:
            return None
        self._has_queued = True
        left = self.end - transport.clock()
        if left <= 0:
            if self.room.report_overdue(self):
                raise not_free(self._subject)
            left += transport.settings.timeout
        if left <= 0:
            raise no_turn(self._subject)
        return min(left, _SLEEP_MAX)

    def is_overdue(self) -> bool:
        """Returns whether it has spent all its time in the client's queue."""
        return self._has_queued and self.room.transport.clock() >= self.end

    def has_queue_behind(self) -> bool:
        return bool(self.line and self.line.queued)


class WaitingRoom:
    """The first waiter of a line is always admitted, so no line can hold up another.

    Python runs signal handlers at calls. Each change of the state therefore has no call in its
    middle, and a second `leave` finishes one that was interrupted.

    Attributes:
        polls: the slots for long polls.
        early_polls: further ones for new waits, so that standby waits cannot hold them up.
        short_requests: the slots for the other requests of waits.
    """

    def __init__(self, transport: "Transport") -> None:
        self.transport = transport
        self.pid = os.getpid()
        self.polls = Slots(_POLLS_MAX)
        self.early_polls = Slots(_EARLY_POLLS_MAX)
        self.short_requests = Slots(_SHORT_REQUESTS_MAX)
        self._lock = threading.RLock()
        self._lines: dict[Hashable, _Line] = {}
        self._followers = 0
        # The lines that may have room for a queued waiter. They take turns.
        self._candidates = OrderedDict[_Line, None]()
        self._to_wake = OrderedDict[Waiter, None]()

    def enter(self, waiter: Waiter, wake: Callable[[], bool]) -> None:
        """`wake` must not block, and returns False if the waiter can never run again."""
        with self._lock:
            line = self._lines.get(waiter.key) or _Line(waiter.key)
            waiter.wake, waiter.line = wake, line
            self._lines[line.key] = line
            line.queued[waiter] = None
            self._advance(line)
            self._wake_all()

    def leave(self, waiter: Waiter) -> None:
        for slots in (self.polls, self.early_polls, self.short_requests):
            slots.give_back(waiter)
        with self._lock:
            self._remove(waiter)
            self._wake_all()

    def report_busy(self, waiter: Waiter) -> None:
        with self._lock:
            waiter.is_told_busy = True
            if waiter.line:
                self._to_wake.update(waiter.line.overdue)
                self._wake_all()

    def report_overdue(self, waiter: Waiter) -> bool:
        """Returns whether its line is known to be busy. If not, that news wakes it."""
        with self._lock:
            assert waiter.line
            waiter.line.overdue[waiter] = None
            return any(other.is_told_busy for other in waiter.line.admitted)

    def close(self) -> None:
        with self._lock:
            for line in list(self._lines.values()):
                self._to_wake.update(line.queued)
            self._wake_all()

    def _remove(self, waiter: Waiter) -> None:
        if (line := waiter.line) is None:
            return
        line.queued.pop(waiter, None)
        line.overdue.pop(waiter, None)
        if waiter in line.admitted:
            del line.admitted[waiter]
            self._followers -= 1 if line.admitted else 0
        self._advance(line)
        if not line.admitted and self._lines.get(line.key) is line:
            del self._lines[line.key]

    def _advance(self, changed: _Line) -> None:
        if changed.queued and not changed.admitted:
            self._admit_next(changed)
        if changed.queued:
            self._candidates[changed] = None
        else:
            self._candidates.pop(changed, None)
        while self._candidates and self._followers < _FOLLOWERS_MAX:
            line = next(iter(self._candidates))
            if line.queued and len(line.admitted) < _PER_LINE_MAX:
                self._admit_next(line)
                self._candidates.move_to_end(line)
            else:
                del self._candidates[line]

    def _admit_next(self, line: _Line) -> None:
        waiter = next(iter(line.queued))
        del line.queued[waiter]
        self._followers += 1 if line.admitted else 0
        line.admitted[waiter] = self._to_wake[waiter] = None
        waiter.is_admitted = True

    def _wake_all(self) -> None:
        while self._to_wake:
            waiter = next(iter(self._to_wake))
            if not waiter.wake():
                self._remove(waiter)
            self._to_wake.pop(waiter, None)


def not_free(subject: str) -> BusyError:
    message = f"{subject} did not become free in time. Wait longer."
    return BusyError("lock-held", message, status=423)


def no_turn(subject: str) -> UnavailableError:
    message = (
        f"{subject} was not requested, because no node has answered the client's earlier waits."
        " Check the endpoints, and that the nodes run."
    )
    return UnavailableError("unreachable", message)
