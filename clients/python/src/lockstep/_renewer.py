"""Renews the leases and grants of a client."""

import inspect
import threading
import time
import weakref
from dataclasses import dataclass, replace
from functools import partial

from ._api import Api
from ._errors import GrantLostError
from ._expiry import Expiry
from ._process import start_thread
from ._request import Request
from ._timer import LeaseTimer

_TICK = 0.05
_UNREACHABLE = (
    "%s is held, but the program has no reference to it and cannot release it."
    " The client keeps renewing it. It was acquired at %s."
)


@dataclass
class _Entry:
    renewal: Request
    holder: weakref.ref[object] | None = None
    place: str = ""


class Renewer:
    """One thread compares the deadlines with the clock, because a timer would miss a suspension.

    That thread never waits for the network: each renewal has a thread of its own.
    """

    def __init__(self, api: Api) -> None:
        self._api = api
        self._lock = threading.RLock()
        self._renewals: dict[LeaseTimer, _Entry] = {}

    def add(self, timer: LeaseTimer, renewal: Request) -> None:
        """Repeats the renewal until the timer is released or lost."""
        with self._lock:
            if not self._renewals:
                start_thread("deadlines", self._run)
            self._renewals[timer] = _Entry(renewal)
        if self._api.closed:
            self.lose_all()

    def watch(self, timer: LeaseTimer, holder: object) -> None:
        """The reference has no callback, because one could swallow the exception of a signal."""
        if entry := self._renewals.get(timer):
            entry.place, entry.holder = _calling_place(), weakref.ref(holder)

    def lose_all(self) -> None:
        for timer, _ in self._entries():
            timer.lose("the client was closed.")

    def _entries(self) -> list[tuple[LeaseTimer, _Entry]]:
        with self._lock:
            return list(self._renewals.items())

    def _run(self) -> None:
        while True:
            time.sleep(_TICK)
            ended = [timer for timer, entry in self._entries() if not self._tick(timer, entry)]
            with self._lock:
                for timer in ended:
                    self._renewals.pop(timer, None)
                if not self._renewals:
                    return

    def _tick(self, timer: LeaseTimer, entry: _Entry) -> bool:
        """Returns False if the lease has ended."""
        try:
            # In this order, a grant that is released and then dropped causes no warning.
            is_unreachable = entry.holder is not None and entry.holder() is None
            if not timer.is_live():
                return False
            if is_unreachable:
                entry.holder = None
                self._api.log.warning(_UNREACHABLE, timer.subject, entry.place)
            if timer.begin_renewal():
                start_thread("renewal", partial(self._renew, timer, entry.renewal))
        except RuntimeError as no_more_threads:
            timer.renewal_failed(no_more_threads)
        return True

    def _renew(self, timer: LeaseTimer, renewal: Request) -> None:
        # An attempt gets a third of the remaining time, so that time is left for other nodes.
        limit = min(timer.remaining() / 3, self._api.settings.timeout)
        if limit == 0:
            return
        try:
            request = replace(
                renewal, timeout=limit, attempt_timeout=limit, cancelled=lambda: not timer.is_live()
            )
            timer.renewed(Expiry.of(self._api.call(request)))
        except GrantLostError as error:
            timer.lose(error.message)
        except Exception as error:
            timer.renewal_failed(error)


def _calling_place() -> str:
    """Returns the file and line from which this thread has entered the package."""
    frame = inspect.currentframe()
    while frame and frame.f_globals.get("__package__") == __package__:
        frame = frame.f_back
    return f"{frame.f_code.co_filename}:{frame.f_lineno}" if frame else "an unknown place"
