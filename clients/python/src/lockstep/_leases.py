"""Creates, renews and ends the leases of a client."""

import contextlib
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import TypeVar

from ._api import Api
from ._callbacks import Callbacks
from ._cleaner import Cleaner
from ._cleanup import Cleanup
from ._encoding import escape
from ._errors import GrantLostError, LockstepError, UnavailableError
from ._expiry import Expiry
from ._idle_leases import IdleLeases
from ._process import PerProcess
from ._renewer import Renewal, Renewer
from ._request import Request
from ._reserve import Reserve
from ._stand_in import StandIn
from ._timer import Callback, LeaseTimer
from ._waiting_room import WaitingRoom

T = TypeVar("T")
Take = Callable[[list[Cleanup]], T]
"""Gets a lease or grant. It adds a clean-up to the list before each request that creates one."""

_RENEWALS_BEFORE_USE_MAX = 3
_STOP_WAIT = 2.0
_TICK = 0.01
_OUTLASTS_CLOSE = (
    "%s stays held until its block ends, although the client is closed."
    " End the block when it is told to stop, or close the client after it."
)


def lease_renewal(lease_id: str) -> Renewal:
    path = f"/v1/leases/{escape(lease_id)}:renew"
    return Renewal(lease_id, Request("POST", path, repeatable=True))


def lease_deletion(lease_id: str) -> Request:
    return Request("DELETE", f"/v1/leases/{escape(lease_id)}", repeatable=True)


class _Parts:
    """What a forked process must not share with its parent."""

    def __init__(self, api: Api) -> None:
        self.reserve = Reserve(api)
        self.renewer = Renewer(api, self.reserve)
        self.stand_in = StandIn(api, self.renewer)
        self.cleaner = Cleaner(api, self.reserve)
        self.idle = IdleLeases(api.clock, self.cleaner)
        self.callbacks = Callbacks(self.reserve)
        self.room = WaitingRoom(api)
        self.reserve.duties += [self.renewer, self.idle, self.cleaner, self.callbacks]

    def holds_anything(self) -> bool:
        return self.renewer.is_busy() or self.idle.is_busy() or self.cleaner.has_jobs()


class Leases:
    """The renewals, clean-ups and idle leases of one client."""

    def __init__(self, api: Api) -> None:
        self.api = api
        self._parts = PerProcess(lambda: _Parts(api))
        self._stops = PerProcess(set[Callable[[], None]])
        self._on_close = PerProcess(set[Callable[[], None]])

    @property
    def reserve(self) -> Reserve:
        return self._parts.get().reserve

    @property
    def idle(self) -> IdleLeases:
        return self._parts.get().idle

    @property
    def room(self) -> WaitingRoom:
        return self._parts.get().room

    @property
    def on_close(self) -> set[Callable[[], None]]:
        """Closing the client calls these. They may start clean-ups, and must not block."""
        return self._on_close.get()

    def acquire(self, take: Take[T]) -> T:
        """Returns the result of `take`, or leaves nothing behind, whatever exception ends it.

        A public method calls this directly: an interrupt in a frame between would lose the result.
        """
        parts, call = self._parts.get(), object()
        cleaner = parts.cleaner
        cleanups: list[Cleanup] = []
        try:
            try:
                cleaner.acquiring[call] = threading.get_ident()
                self.api.check_open()
                self.api.connections.get().has_leases = parts.holds_anything
                parts.reserve.ensure()
                parts.stand_in.ensure()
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
                expiry = Expiry.of(self.api.call(replace(renewal.request, skips_queue=True)))
                renewals += 1
        except LockstepError as error:
            error.outcome = "applied"
            raise
        if cleanup.timer:
            cleanup.timer.release()
        cleanup.timer = timer = LeaseTimer(subject, self.api.clock, self.api.log, expiry, cancel)
        self._parts.get().renewer.add(timer, renewal, cleanup)
        return timer

    def warn_if_unreachable(self, timer: LeaseTimer, holder: object) -> None:
        """Logs a warning if the program drops `holder` while the client renews it."""
        self._parts.get().renewer.watch(timer, holder)

    def warn(self, callback: Callback) -> None:
        """Runs a callback for doubt or loss on a new thread, or else on the reserved one."""
        self._parts.get().callbacks.warn(callback)

    def call_back(self, callback: Callback) -> None:
        """Runs a callback on a new thread, as soon as one can start."""
        self._parts.get().callbacks.call(callback)

    def clean_up(self, cleanup: Cleanup, wait: bool = False) -> None:
        """Ends a lease or grant in the background. `wait` waits briefly for the first attempt."""
        self._parts.get().cleaner.start(cleanup, wait)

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
        is_urgent = self._urgency()
        while stops and not self.api.closed and time.monotonic() < end and not is_urgent():
            time.sleep(_TICK)

    def _urgency(self) -> Callable[[], bool]:
        """Closing must not outlast a grant: the program may rely on its exit to stop the work."""
        timers = [entry.timer for entry in self._parts.get().renewer.entries()]
        at_risk = [t for t in timers if (t.block_thread or t.was_doubted) and t.is_live()]
        return lambda: any(timer.is_near_deadline() for timer in at_risk)

    def close(self) -> None:
        parts, is_urgent = self._parts.get(), self._urgency()
        for end_lease in self.on_close.copy():
            end_lease()
        parts.room.close()
        parts.renewer.close()
        parts.idle.close()
        # A signal handler may close the client while its own thread is in a block.
        own, end = threading.get_ident(), time.monotonic() + _STOP_WAIT
        blocks = parts.renewer.open_blocks
        while any(timer.block_thread != own for timer in blocks()):
            if time.monotonic() >= end or is_urgent():
                break
            time.sleep(_TICK)
        for timer in blocks():
            self.api.log.warning(_OUTLASTS_CLOSE, timer.subject)
        parts.cleaner.close(is_urgent)
