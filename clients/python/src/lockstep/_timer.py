"""Derives the state of a lease from its deadline and the clock."""

import enum
import math
import os
import threading
from collections.abc import Callable

from ._clock import Clock
from ._errors import GrantLostError
from ._expiry import Expiry
from ._log import Log
from ._process import Flag

Callback = Callable[[], object]

_STILL_HELD = (
    "%s is still held a ttl after the client was closed, because its block goes on. Closing causes"
    " doubt, but no loss: end the block at stop or in on_doubt, and not only in on_lost."
)


class GrantState(enum.Enum):
    """The state of a grant or lease."""

    HELD = "held"
    """More than a quarter of the TTL is left."""
    IN_DOUBT = "in_doubt"
    """Renewals have failed: stop the work. A successful renewal ends the doubt."""
    LOST = "lost"
    """Another client may be the holder now. This state is final."""
    RELEASED = "released"
    """The program has released it."""


class Stop(Flag):
    """The event that tells work to stop.

    Attributes:
        cause: the timer whose doubt has set it. That can be the timer of an enclosing grant.
        was_seen: the program has learned of that doubt, so its work may have ended early.
    """

    def __init__(self) -> None:
        super().__init__()
        self.cause: LeaseTimer | None = None
        self.was_seen = False

    def set_for_doubt(self, cause: "LeaseTimer") -> None:
        self.cause = self.cause or cause
        self.set()

    def is_set(self) -> bool:
        if is_set := self.peek():
            self.mark_seen()
        return is_set

    def peek(self) -> bool:
        """Is `is_set` for the client itself."""
        return super().is_set()

    def mark_seen(self) -> None:
        if self.cause:
            self.was_seen = True


class LeaseTimer:
    """Each method reads the clock itself. Callbacks run inline, so they must not block.

    Attributes:
        block_thread: the thread that has entered the `with` block, if there is one.
        hold_end: the time from which it stays in doubt, although the renewals go on.
        inner_stops: the events of the blocks that run inside the work, which its doubt sets too.
        twin: the timer that the stand-in renews in place of this one.
    """

    def __init__(
        self, subject: str, clock: Clock, log: Log, expiry: Expiry, cancel: threading.Event | None
    ) -> None:
        """The subject begins messages, such as "The lock 'backup'"."""
        self.subject = subject
        self.expiry = expiry
        self.stop = Stop()
        self.inner_stops: set[Stop] = set()
        self.was_doubted = False
        self.doubts = 0
        self.twin: LeaseTimer | None = None
        self.block_thread: int | None = None
        self.hold_end = self._remind_at = math.inf
        self._has_failed = self._is_closing = self._has_reached_limit = False
        self.clock = clock
        self.log = log
        self._cancel = cancel
        self.pid = os.getpid()
        # A signal handler may check a grant while its thread is inside this class.
        self._lock = threading.RLock()
        self._state = GrantState.HELD
        self._renew_at: float | None = expiry.renew_at
        self._asked_at = 0.0
        self._overdue_at = expiry.renew_at + expiry.ttl / 12
        self._renewal_failure = ""
        self._loss_reason = ""
        self._on_doubt: list[Callback] = []
        self._on_lost: list[Callback] = []
        self._on_renewed: list[Callback] = []

    def is_inherited(self) -> bool:
        """Returns whether this process is a fork of the holder."""
        return os.getpid() != self.pid

    def state(self) -> GrantState:
        if self.is_inherited():
            return GrantState.LOST
        if self._state is GrantState.RELEASED:
            return GrantState.RELEASED
        with self._lock:
            now, twin = self.clock(), self.twin
            if twin and twin.expiry.deadline > self.expiry.deadline:
                self.expiry = twin.expiry
            if now >= self.expiry.deadline:
                self.lose("no renewal succeeded in time." + self._renewal_failure)
            elif now >= self.hold_end and not self._has_reached_limit:
                self._doubt()
                self._has_reached_limit = True
                self.log.warning(
                    "%s has reached its max_hold, so its work must stop.", self.subject
                )
            elif self._state is GrantState.HELD and self.expiry.is_in_doubt(now):
                self._doubt()
                message = "%s is in doubt, because no renewal has succeeded.%s"
                self.log.warning(message, self.subject, self._renewal_failure)
            if now >= self._remind_at and self._state is GrantState.IN_DOUBT:
                self._remind_at = math.inf
                self.log.warning(_STILL_HELD, self.subject)
            if self._cancel and self._cancel.is_set():
                self.stop.set()
            return self._state

    def is_live(self) -> bool:
        return self.state() in (GrantState.HELD, GrantState.IN_DOUBT)

    def remaining(self) -> float:
        return max(0.0, self.expiry.deadline - self.clock()) if self.is_live() else 0.0

    def is_near_deadline(self) -> bool:
        """Returns whether at most an eighth of the TTL is left, and no release has begun."""
        is_late = self.expiry.deadline - self.clock() < self.expiry.ttl / 8
        return is_late and self._state is not GrantState.RELEASED

    def check(self) -> None:
        state = self.state()
        if state is GrantState.IN_DOUBT:
            message = f"{self.subject} is in doubt, because {self.doubt_reason()}. Stop the work."
            raise GrantLostError("grant-in-doubt", message)
        if state is GrantState.LOST:
            raise self.lost_error()
        if state is GrantState.RELEASED:
            raise self.released_error()

    def doubt_reason(self) -> str:
        if self._has_reached_limit:
            return "it has reached its max_hold"
        return "the client was closed" if self._is_closing else "its renewals fail"

    def stop_reason(self) -> str:
        """Returns the cause of a stop, as a result names it."""
        if self._has_reached_limit:
            return "max-hold"
        return "closed" if self._is_closing else "doubt" if self.stop.cause else "cancelled"

    def released_error(self) -> GrantLostError:
        return GrantLostError("grant-lost", f"{self.subject} was released.")

    def lost_error(self) -> GrantLostError:
        reason = "it belongs to the parent process." if self.is_inherited() else self._loss_reason
        return GrantLostError("grant-lost", f"{self.subject} was lost: {reason}")

    def on_doubt(self, callback: Callback) -> None:
        self._subscribe(self._on_doubt, callback, GrantState.IN_DOUBT, GrantState.LOST)

    def on_lost(self, callback: Callback) -> None:
        self._subscribe(self._on_lost, callback, GrantState.LOST)

    def on_renewed(self, callback: Callback) -> None:
        self._subscribe(self._on_renewed, callback)

    def had_trouble(self) -> bool:
        """Returns whether there was ever doubt or a failed renewal."""
        return self.was_doubted or self._has_failed

    def is_overdue(self, now: float) -> bool:
        """Returns whether its own renewal is late. It takes no lock."""
        return now >= self._overdue_at and self._state in (GrantState.HELD, GrantState.IN_DOUBT)

    def is_due(self, now: float) -> bool:
        renew_at = self._renew_at
        return renew_at is not None and now >= renew_at

    def begin_renewal(self, now: float, early: bool) -> bool:
        """Returns whether the caller must now renew the lease and report the result.

        Args:
            early: a renewal that is due soon begins too, so that it can share a request.
        """
        with self._lock:
            lead = self.expiry.ttl / 6 if early and not self._renewal_failure else 0
            if not self.is_due(now + lead):
                return False
            self._renew_at, self._asked_at = None, now
            return True

    def begin_hedge(self, now: float) -> bool:
        """Returns whether an unanswered renewal needs a second request beside it.

        That happens at most four times, between half of the TTL and the doubt.
        """
        expiry = self.expiry
        if self._renew_at is not None or expiry.is_in_doubt(now):
            return False
        if now < max(expiry.deadline - expiry.ttl / 2, self._asked_at + expiry.ttl / 15):
            return False
        self._asked_at = now
        return True

    def renewed(self, expiry: Expiry) -> None:
        with self._lock:
            is_overtaken = self._renew_at is not None and expiry.deadline < self.expiry.deadline
            if not self.is_live() or is_overtaken:
                return
            self.expiry = expiry
            self._renew_at = expiry.renew_at
            self._overdue_at = expiry.renew_at + expiry.ttl / 12
            self._renewal_failure = ""
            stays_in_doubt = (
                self._is_closing or self._has_reached_limit or expiry.is_in_doubt(self.clock())
            )
            if self._state is GrantState.IN_DOUBT and not stays_in_doubt:
                self._state = GrantState.HELD
                self.log.info("%s is held again.", self.subject)
            _notify(self._on_renewed)

    def renewal_failed(self, error: BaseException) -> None:
        with self._lock:
            self._has_failed = True
            if self._renew_at is not None:
                return  # A hedge has succeeded.
            self._renewal_failure = f" The last one failed: {error}"
            self._renew_at = self.clock() + min(1.0, self.remaining() / 50)

    def lose(self, reason: str) -> None:
        with self._lock:
            self._doubt()
            if self._state is GrantState.IN_DOUBT:
                self._record_loss(reason)
                _notify(self._on_lost)

    def close(self) -> None:
        """A block is told to stop, and keeps its grant. Of other work, the end is unknown."""
        with self._lock:
            if not self._is_closing:
                self._remind_at = self.clock() + self.expiry.ttl
            self._is_closing = True
            if self.block_thread is None:
                self.lose("the client was closed.")
            else:
                self._doubt()

    def release(self) -> GrantState:
        """Ends the renewals, and returns the state before that."""
        with self._lock:
            before = self.state()
            if before is not GrantState.LOST:
                self._state = GrantState.RELEASED
                self.stop.set()
            return before

    def lost_before_release(self, reason: str) -> None:
        """Records that the release came too late. The work has stopped, so no callback runs."""
        with self._lock:
            self.was_doubted = True
            self._record_loss(reason)

    def _record_loss(self, reason: str) -> None:
        self._state = GrantState.LOST
        self._loss_reason = reason
        self.log.warning("%s was lost: %s", self.subject, reason)

    def _subscribe(self, callbacks: list[Callback], callback: Callback, *due: GrantState) -> None:
        if self.is_inherited():
            _notify([callback] if GrantState.LOST in due else [])
            return
        with self._lock:
            is_due = self.state() in due
            callbacks.append(callback)
            if is_due:
                _notify([callback])

    def _doubt(self) -> None:
        if self._state is GrantState.HELD:
            self.was_doubted = True
            self.doubts += 1
            for stop in (self.stop, *self.inner_stops.copy()):
                stop.set_for_doubt(self)
            self._state = GrantState.IN_DOUBT
            _notify(self._on_doubt)


def _notify(callbacks: list[Callback]) -> None:
    for callback in callbacks.copy():
        callback()
