"""Renews the leases and grants of a client."""

import threading
import time
from dataclasses import replace
from functools import partial

from ._api import Api
from ._errors import GrantLostError
from ._process import start_thread
from ._request import Request
from ._timer import Expiry, LeaseTimer

_TICK = 0.05


class Renewer:
    """One thread compares the deadlines with the clock, because a timer would miss a suspension.

    That thread never waits for the network: each renewal has a thread of its own.
    """

    def __init__(self, api: Api) -> None:
        self._api = api
        self._lock = threading.RLock()
        self._renewals: dict[LeaseTimer, Request] = {}

    def add(self, timer: LeaseTimer, renewal: Request) -> None:
        """Repeats the renewal until the timer is released or lost."""
        with self._lock:
            if not self._renewals:
                start_thread("deadlines", self._run)
            self._renewals[timer] = renewal
        if self._api.closed:
            self.lose_all()

    def lose_all(self) -> None:
        for timer, _ in self._entries():
            timer.lose("the client was closed.")

    def _entries(self) -> list[tuple[LeaseTimer, Request]]:
        with self._lock:
            return list(self._renewals.items())

    def _run(self) -> None:
        while True:
            time.sleep(_TICK)
            ended = [timer for timer, renewal in self._entries() if not self._tick(timer, renewal)]
            with self._lock:
                for timer in ended:
                    self._renewals.pop(timer, None)
                if not self._renewals:
                    return

    def _tick(self, timer: LeaseTimer, renewal: Request) -> bool:
        """Returns False if the lease has ended."""
        try:
            if not timer.is_live():
                return False
            if timer.begin_renewal():
                start_thread("renewal", partial(self._renew, timer, renewal))
        except RuntimeError as no_more_threads:
            timer.renewal_failed(no_more_threads)
        return True

    def _renew(self, timer: LeaseTimer, renewal: Request) -> None:
        # An attempt gets a third of the remaining time, so that time is left for other nodes.
        limit = min(timer.remaining() / 3, self._api.settings.timeout)
        if limit == 0:
            return
        try:
            response = self._api.call(replace(renewal, timeout=limit, attempt_timeout=limit))
            timer.renewed(Expiry.of(response))
        except GrantLostError as error:
            timer.lose(error.message)
        except Exception as error:
            timer.renewal_failed(error)
