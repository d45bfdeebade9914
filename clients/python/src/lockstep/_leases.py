"""Creates, renews and ends the leases of a client."""

import contextlib
import threading
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

from ._api import Api
from ._cleaner import Cleaner
from ._cleanup import Cleanup
from ._encoding import escape
from ._errors import GrantLostError, LockstepError, UnavailableError
from ._expiry import Expiry
from ._idle_leases import IdleLeases
from ._process import PerProcess
from ._renewer import Renewal, Renewer
from ._request import Request
from ._timer import LeaseTimer

T = TypeVar("T")
Take = Callable[[list[Cleanup]], T]
"""Gets a lease or grant. It adds a clean-up to the list before each request that creates one."""

_RENEWALS_BEFORE_USE_MAX = 3
_STOP_WAIT = 2.0
_TICK = 0.01


def lease_renewal(lease_id: str) -> Renewal:
    path = f"/v1/leases/{escape(lease_id)}:renew"
    return Renewal(lease_id, Request("POST", path, repeatable=True))


def lease_deletion(lease_id: str) -> Request:
    return Request("DELETE", f"/v1/leases/{escape(lease_id)}", repeatable=True)


class Leases:
    """The renewals, clean-ups and idle leases of one client.

    Attributes:
        guards_accept_leases: the client has seen that the cluster has at least level 3.
    """

    def __init__(self, api: Api) -> None:
        self.api = api
        self._renewer = PerProcess(lambda: Renewer(api))
        self._cleaner = PerProcess(lambda: Cleaner(api))
        self.idle = PerProcess(lambda: IdleLeases(api.clock, self._cleaner.get()))
        self.guards_accept_leases = False
        self._stops = PerProcess(set[Callable[[], None]])

    def acquire(self, take: Take[T]) -> T:
        """Returns the result of `take`, or leaves nothing behind, whatever exception ends it.

        A public method calls this directly: an interrupt in a frame between would lose the result.
        """
        cleaner, call = self._cleaner.get(), object()
        cleanups: list[Cleanup] = []
        try:
            try:
                cleaner.acquiring[call] = threading.get_ident()
                return take(cleanups)
            except LockstepError as error:
                while cleanups:
                    cleaner.start(cleanups[-1], wait=not isinstance(error, UnavailableError))
                    cleanups.pop()
                raise
        except BaseException:
            # The program's exception can also arrive in the handler above.
            for cleanup in cleanups:
                cleaner.start(cleanup)
            raise
        finally:
            # Python runs signal handlers at calls. This has none, so the result cannot get lost.
            if call in cleaner.acquiring:
                del cleaner.acquiring[call]

    def start_renewing(
        self,
        cleanup: Cleanup,
        subject: str,
        expiry: Expiry,
        renewal: Renewal,
        cancel: threading.Event | None = None,
    ) -> LeaseTimer:
        """Returns a timer in the state HELD. After a slow response, that needs a renewal first."""
        renewals = 0
        try:
            while expiry.is_in_doubt(self.api.clock()):
                if renewals == _RENEWALS_BEFORE_USE_MAX:
                    message = f"{subject} expires before the responses arrive. Use a longer ttl."
                    raise GrantLostError("grant-lost", message)
                expiry = Expiry.of(self.api.call(renewal.request))
                renewals += 1
        except LockstepError as error:
            error.outcome = "applied"
            raise
        if cleanup.timer:
            cleanup.timer.release()
        cleanup.timer = timer = LeaseTimer(subject, self.api.clock, self.api.log, expiry, cancel)
        self._renewer.get().add(timer, renewal)
        return timer

    def warn_if_unreachable(self, timer: LeaseTimer, holder: object) -> None:
        """Logs a warning if the program drops `holder` while the client renews it."""
        self._renewer.get().watch(timer, holder)

    def clean_up(self, cleanup: Cleanup, wait: bool = False) -> None:
        """Ends a lease or grant in the background. `wait` waits briefly for the first attempt."""
        self._cleaner.get().start(cleanup, wait)

    @contextlib.contextmanager
    def before_close(self, stop: Callable[[], None]) -> Iterator[None]:
        """During the block, closing the client first calls `stop`, which must end the block."""
        try:
            self._stops.get().add(stop)
            yield
        finally:
            self._stops.get().discard(stop)

    def prepare_close(self) -> None:
        """Gives the blocks of `before_close` a little time, in which they can still make calls."""
        stops, end = self._stops.get(), time.monotonic() + _STOP_WAIT
        for stop in stops.copy():
            stop()
        while stops and not self.api.closed and time.monotonic() < end:
            time.sleep(_TICK)

    def close(self) -> None:
        self._renewer.get().lose_all()
        self.idle.get().close()
        self._cleaner.get().close()
