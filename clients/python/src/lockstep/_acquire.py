"""Acquires grants of every kind, at once or after a wait in the queue."""

import math
import random
import threading
import time
from collections.abc import Callable
from dataclasses import replace
from typing import Generic, TypeVar

from ._cleanup import Cleanup
from ._deadline import Deadline
from ._encoding import Duration, Json, seconds, ttl_text
from ._errors import (
    BusyError,
    GrantLostError,
    LockstepError,
    UnavailableError,
    UntrustedError,
    cancelled,
)
from ._expiry import Expiry
from ._grant import Acquired, Target
from ._idle_leases import OwnLease
from ._intent import NO_INTENT, Intent, enclosing_grants
from ._leases import Leases, lease_deletion, lease_renewal
from ._process import check_process
from ._request import Receipt, Request, Response
from ._schedule import read_due
from ._scope import current_scope
from ._timer import LeaseTimer
from ._waiting_room import Waiter, no_turn, not_free

G = TypeVar("G")

# A poll is short, so that the client soon leaves a node that has become silent.
_POLL_MAX = 5.0
_SHORT_POLL = 0.001
_RETRY_PAUSE = 0.1


class Acquisition(Generic[G]):
    """One call that acquires a grant.

    It waits with a lease and a durable ticket, so its position survives failed nodes and any
    length of wait. Deleting the lease cancels the wait, also for a request that arrives late.
    With the idle lease of an earlier grant, it enters the queue in its first request.
    """

    def __init__(
        self,
        leases: Leases,
        new_grant: Callable[[Leases, Acquired], G],
        target: Target,
        fields: Json,
        ttl: Duration,
        wait: Duration = 0,
        cancel: threading.Event | None = None,
        intent: Intent = NO_INTENT,
    ) -> None:
        self._intent = intent
        self._leases = leases
        self._api = leases.api
        self._new_grant = new_grant
        self._target = target
        self._fields = fields
        self._ttl = ttl_text(ttl)
        self._wait_max = seconds("wait", wait)
        self._cancel = cancel
        self._cancelled = cancel.is_set if cancel else None
        self._deadline = self._early_until = math.inf
        self._is_waiting = False
        self._is_in_outage = False
        self._was_unknown = False
        self._cleanups: list[Cleanup] = []
        self._position: tuple[OwnLease, LeaseTimer] | None = None
        self._ticket: str | None = None
        self._waiter: Waiter | None = None

    def take(self, cleanups: list[Cleanup]) -> G:
        """Gets the grant. Run it through `Leases.acquire`."""
        return self._new_grant(self._leases, self._acquire(cleanups, self._wait_max))

    def _acquire(self, cleanups: list[Cleanup], wait: float) -> Acquired:
        self._cleanups = cleanups
        if not wait:
            return self._acquire_by(self._api.clock(), 0)
        room, admitted = self._leases.room, current_scope().waiter
        line = self._target.line(self._fields.get("priority"))
        waiter = self._waiter = admitted or Waiter(room, line, self._target.subject(), wait)
        try:
            try:
                if not admitted:
                    waiter.holding = enclosing_grants(room.pid)
                    waiter.await_turn(self._cancel)
                return self._acquire_by(waiter.end, 0 if waiter.is_overdue() else wait)
            finally:
                room.leave(waiter)
        except BaseException:
            room.leave(waiter)  # The program's exception can also arrive in the call above.
            raise

    def _acquire_by(self, end: float, wait: float) -> Acquired:
        self._early_until = self._api.clock() + _POLL_MAX
        self._deadline = end + self._api.settings.timeout
        try:
            acquired = (
                self._wait_with_idle_lease(end) if wait and self._target.kind != "once" else None
            )
            return acquired or self._acquire_if_free(end, wait) or self._wait(end)
        except LockstepError as error:
            # The clean-up of an earlier attempt may still be open.
            is_refusal = isinstance(error, BusyError) or error.outcome == "applied"
            if self._was_unknown and not is_refusal:
                error.outcome = "unknown"
            raise

    def _wait_with_idle_lease(self, end: float) -> Acquired | None:
        """Returns None if the client has no idle lease that the cluster accepts."""
        idle = self._leases.idle.take(self._ttl, self._cleanups)
        if idle is None:
            return None
        idle.cleanup.subject = self._target.subject()
        self._position = self._start_renewing(idle.lease, idle.expiry)
        self._is_waiting = True
        try:
            if acquired := self._step(end):
                return acquired
            self._check_time(end)
        except UnavailableError as error:
            if not self._await_retry(error, end):
                raise
        except LockstepError as error:
            # The lease belongs to another user if the credentials have changed.
            if not isinstance(error, GrantLostError) and error.code != "forbidden":
                raise
            self._leave()
            self._is_waiting = False
            return None
        return self._wait(end)

    def _acquire_if_free(self, end: float, wait: float) -> Acquired | None:
        """Needs only one request, and no permission for leases. Returns None to wait."""
        headers = self._intent.headers(waits=wait > 0)
        pause = _RETRY_PAUSE
        while True:
            request = self._target.acquisition({**self._fields, "ttl": self._ttl}, headers)
            try:
                response = self._create(request, self._target.release)
                return self._hold(response, Expiry.of(response), None)
            except (BusyError, GrantLostError) as error:
                left, is_claim = end - self._api.clock(), self._target.kind == "once"
                if is_claim and left > 0 and error.code != "period-done":
                    # A period has no queue, so the client asks again.
                    if "cron" in self._fields and "due" in error.problem:
                        # A long wait can pass the next due time.
                        self._fields = {**self._fields, "due": error.problem["due"]}
                    self._leave()
                    self._api.pause(min(left, random.uniform(pause / 2, pause)), self._cancelled)
                    pause = min(2 * pause, _POLL_MAX)
                    continue
                if wait == 0 or is_claim:
                    error.message = f"{self._target.subject()} was not granted: {error.message}"
                    raise
                if isinstance(error, BusyError):
                    self._report_busy()
                return None
            except UnavailableError as error:
                self._leave()
                if isinstance(error, UntrustedError) or not self._await_retry(error, end):
                    raise

    def _wait(self, end: float) -> Acquired:
        self._is_waiting = True
        while True:
            try:
                if acquired := self._step(end):
                    return acquired
            except (GrantLostError, UnavailableError) as error:
                if isinstance(error, GrantLostError):
                    self._leave()
                if not self._await_retry(error, end):
                    raise
                continue
            self._is_in_outage = False
            self._check_time(end)

    def _check_time(self, end: float) -> None:
        if self._api.clock() >= end:
            raise not_free(self._target.subject())

    def _report_busy(self) -> None:
        assert self._waiter
        self._waiter.room.report_busy(self._waiter)

    def _await_retry(self, error: LockstepError, end: float) -> bool:
        """Returns False if the wait is over."""
        if self._waiter:
            self._waiter.is_told_busy = False
        left = end - self._api.clock()
        if left <= 0:
            return False
        if isinstance(error, UnavailableError) and not self._is_in_outage:
            self._is_in_outage = True
            message = "%s is not available yet, and the wait goes on. %s"
            self._api.log.warning(message, self._target.subject(), str(error))
        self._was_unknown |= error.outcome == "unknown"
        pause = max(_RETRY_PAUSE, error.problem.get("retry_after_ms", 0) / 1000)
        pause = max(pause, min(self._api.outage.next_pause(), left / 2))
        self._api.pause(min(pause, left), self._cancelled)
        return True

    def _step(self, end: float) -> Acquired | None:
        """Enters the queue or polls the ticket. Returns None while the grant is not there."""
        if self._position is None or not self._position[1].is_live():
            self._position = self._grant_lease()
        lease, timer = self._position
        if self._ticket is None:
            assert self._waiter
            fields = {**self._fields, "lease": lease.id, "keep": True}
            request = self._target.acquisition(fields, self._intent.headers(self._waiter.holding))
        else:
            request = Request("GET", self._target.path(), {"ticket": self._ticket})
        try:
            response = self._poll(request, end)
        except LockstepError:
            lease.is_reusable = False
            raise
        if response.is_retry or timer.had_trouble():
            lease.is_reusable = False
        if response.status == 202:
            self._ticket = response.body["ticket"]
            self._report_busy()
            return None
        if self._ticket and "cron" in self._fields and "due" not in response.body:
            # A ticket has no due time. A repeated acquire returns the same grant with it.
            self._ticket = None
            return self._step(end)
        return self._hold(response, timer.expiry, lease)

    def _poll(self, request: Request, end: float) -> Response:
        """Without a slot for a long poll, it only enters the queue or looks at its ticket."""
        waiter, room = self._waiter, self._leases.room
        assert waiter

        def period() -> float:
            return max(0.0, min(end - self._api.clock(), _POLL_MAX))

        # Those who queue in the client depend on the news that the grant is busy.
        needs_news = waiter.has_queue_behind() and not (waiter.is_told_busy or self._ticket)
        is_early = self._api.clock() < self._early_until
        choices = [room.polls, room.early_polls] if is_early else [room.polls]
        for slots in [] if needs_news else choices:
            may_queue = self._ticket and slots is choices[-1]
            try:
                if slots.take(waiter, self._within(period() if may_queue else 0)):
                    return self._send(replace(request, wait=period()))
            finally:
                slots.give_back(waiter)
        return self._call(replace(request, wait=min(period(), _SHORT_POLL)))

    def _grant_lease(self) -> tuple[OwnLease, LeaseTimer]:
        self._leave()
        request = Request("POST", "/v1/leases", body={"ttl": self._ttl})
        granted = self._create(request, lease_deletion)
        return self._start_renewing(OwnLease(granted.body["id"], self._ttl), Expiry.of(granted))

    def _start_renewing(self, lease: OwnLease, expiry: Expiry) -> tuple[OwnLease, LeaseTimer]:
        subject = f"The position in the queue of {self._target.names[0]!r}"
        renewal = lease_renewal(lease.id)
        return lease, self._leases.start_renewing(self._cleanups[-1], subject, expiry, renewal)

    def _hold(self, granted: Response, expiry: Expiry, own_lease: OwnLease | None) -> Acquired:
        target, token, lease_id = self._target, granted.body["token"], granted.body["lease"]
        due, period = None, str(granted.body.get("period", self._fields.get("period", "")))
        if "cron" in self._fields:
            due = read_due(granted.body["due"])
        is_shared = self._fields.get("mode") == "shared"
        shares_token = target.kind == "semaphore" or (is_shared and own_lease is not None)
        cleanup, renewal = self._cleanups[-1], target.renewal(lease_id)
        timer = self._leases.start_renewing(
            cleanup, target.subject(), expiry, renewal, self._cancel
        )
        if limit := self._intent.hold_millis():
            timer.hold_end = timer.clock() + limit / 1000
        return Acquired(
            target, token, lease_id, timer, cleanup, own_lease, shares_token, due, period
        )

    def _create(self, request: Request, ending: Callable[[str], Request]) -> Response:
        """Sends a request that creates a lease."""
        cleanup = Cleanup(self._target.subject(), request, ending)
        self._cleanups.append(cleanup)
        return self._call(request, cleanup.receipt)

    def _call(self, request: Request, receipt: Receipt | None = None) -> Response:
        """Sends a request that the node answers at once."""
        if self._waiter is None:
            return self._send(request, receipt)
        slots = self._leases.room.short_requests
        left = min(self._deadline - self._api.clock(), self._api.settings.timeout)
        try:
            if not slots.take(self._waiter, self._within(left)):
                raise no_turn(self._target.subject())
            return self._send(request, receipt)
        finally:
            slots.give_back(self._waiter)

    def _within(self, duration: float) -> Deadline:
        def check() -> None:
            self._api.check_wait()
            if self._cancel and self._cancel.is_set():
                raise cancelled()

        return Deadline(time.monotonic() + duration, check)

    def _send(self, request: Request, receipt: Receipt | None = None) -> Response:
        if self._waiter:
            check_process(self._waiter.room.pid)
        request = replace(
            request,
            deadline=self._deadline,
            awaits_credentials=self._is_waiting,
            cancelled=self._cancelled,
        )
        return self._api.call(request, receipt)

    def _leave(self) -> None:
        """Gives up the lease, and with it the position in the queue."""
        self._position = self._ticket = None
        if self._cleanups:
            self._leases.clean_up(self._cleanups[-1])
            self._cleanups.pop()
