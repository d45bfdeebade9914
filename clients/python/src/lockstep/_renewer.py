"""Renews the leases and grants of a client."""

import contextlib
import time
import weakref
from dataclasses import dataclass, replace
from functools import partial

from ._api import Api
from ._cleanup import Cleanup
from ._encoding import Json
from ._errors import GrantLostError, LockstepError, is_temporary
from ._expiry import Expiry
from ._request import Request, Response
from ._reserve import Reserve
from ._scope import calling_place, current_scope
from ._timer import GrantState, LeaseTimer

_THREADS_MAX = 64
_BULK_MAX = 10_000
_BULK_PAUSE = 60.0
_UNREACHABLE = (
    "%s is held, but the program has no reference to it and cannot release it."
    " The client keeps renewing it. It was acquired at %s."
)


@dataclass(frozen=True)
class Renewal:
    """How to renew one lease or grant.

    Attributes:
        request: the single renewal. With `after_close`, renewals go on after the client closes.
        checks_grant: the lease can outlive its grant, so a renewal must confirm the grant.
        ends_at_loss: the lease counts as lost when a renewal reports any lost grant.
    """

    lease_id: str
    request: Request
    checks_grant: bool = False
    ends_at_loss: bool = False


@dataclass
class _Entry:
    timer: LeaseTimer
    renewal: Renewal
    cleanup: Cleanup
    holder: weakref.ref[object] | None = None
    place: str = ""


class Renewer:
    """Renews leases. `Reserve` calls `tick`, which checks the deadlines without any network I/O.

    Threads that do nothing else send the renewals, in bulk if several are due.
    """

    def __init__(self, api: Api, reserve: Reserve) -> None:
        self._api = api
        self._renewals: dict[LeaseTimer, _Entry] = {}
        self._senders = reserve.new_pool("renewal", _THREADS_MAX)
        self._bulk_allowed_at = api.clock()

    def add(self, timer: LeaseTimer, renewal: Renewal, cleanup: Cleanup) -> None:
        """Repeats the renewal until the timer is released or lost."""
        self._renewals[timer] = _Entry(timer, renewal, cleanup)
        if self._api.closed:
            self.close()

    def watch(self, timer: LeaseTimer, holder: object) -> None:
        """Makes `tick` warn if the program drops `holder` while the timer is live."""
        if entry := self._renewals.get(timer):
            entry.place = current_scope().place or calling_place()
            # A weakref callback could swallow an exception that a signal handler raises.
            entry.holder = weakref.ref(holder)

    def close(self) -> None:
        for entry in self.entries():
            if not entry.renewal.request.after_close:
                entry.timer.close()

    def open_blocks(self) -> list[LeaseTimer]:
        return [
            entry.timer
            for entry in self.entries()
            if entry.timer.block_thread and (entry.timer.is_live() or _is_releasing(entry))
        ]

    def is_busy(self) -> bool:
        """Returns whether a timer is live, or its release is on the way."""
        return bool(self._renewals)

    def tick(self) -> None:
        # Read the clock before the entries, so that all that are due by then share a request.
        now, live = self._api.clock(), []
        for entry in self.entries():
            if self._is_live(entry):
                live.append(entry)
            elif not _is_releasing(entry):
                self._renewals.pop(entry.timer, None)
        self._start_renewals(live, now)
        # A single endpoint may be a balancer that picks a dead node, so hedge unanswered renewals.
        if len(self._api.settings.endpoints) == 1:
            self._start_hedge(live, now)

    def entries(self) -> list[_Entry]:
        return list(self._renewals.copy().values())

    def _is_live(self, entry: _Entry) -> bool:
        # Check the holder before the timer, so that a released and dropped grant logs no warning.
        is_unreachable = entry.holder is not None and entry.holder() is None
        if not entry.timer.is_live():
            return False
        if is_unreachable:
            entry.holder = None
            self._api.log.warning(_UNREACHABLE, entry.timer.subject, entry.place)
        return True

    def _start_renewals(self, entries: list[_Entry], now: float) -> None:
        if not any(entry.timer.is_due(now) for entry in entries):
            return
        in_bulk = now >= self._bulk_allowed_at
        due = [entry for entry in entries if entry.timer.begin_renewal(now, early=in_bulk)]
        size = _BULK_MAX if in_bulk else 1
        for start in range(0, len(due), size):
            self._start(due[start : start + size])

    def _start_hedge(self, entries: list[_Entry], now: float) -> None:
        unanswered = [entry for entry in entries if entry.timer.begin_hedge(now)]
        # Without bulk renewal, many hedges would take the threads of the renewals.
        if 0 < len(unanswered) <= (_BULK_MAX if now >= self._bulk_allowed_at else 1):
            self._senders.submit(partial(self._hedge, unanswered))

    def _hedge(self, batch: list[_Entry]) -> None:
        """Sends one request beside an unanswered renewal, which goes on and reports failures."""
        is_single = len(batch) == 1
        request = batch[0].renewal.request if is_single else _bulk_request(batch)
        with contextlib.suppress(Exception):
            # A hedge needs a connection that has just worked, or a new one.
            since = time.monotonic() - min(entry.timer.remaining() for entry in batch) / 6
            self._api.connections.get().close_stale(since, "renewal")
            response = self._send(replace(request, single_attempt=True), batch)
            results = [response.body] if is_single else response.body["results"]
            for entry, result in zip(batch, results, strict=True):
                is_held = is_single or not entry.renewal.checks_grant or _confirms_grant(result)
                if is_held and "expires_in_ms" in result:
                    _record(entry, replace(response, body=result))

    def _start(self, batch: list[_Entry]) -> None:
        self._senders.submit(partial(self._renew, batch))

    def _renew(self, due: list[_Entry]) -> None:
        batch = due
        try:
            batch = [entry for entry in due if entry.timer.is_live()]
            if len(batch) > 1:
                self._renew_in_bulk(batch)
            elif batch:
                self._renew_alone(batch[0])
        except BaseException as error:  # No signal handler runs on this thread.
            for entry in batch:
                entry.timer.renewal_failed(error)

    def _renew_alone(self, entry: _Entry) -> None:
        try:
            _record(entry, self._send(entry.renewal.request, [entry]))
        except GrantLostError as error:
            entry.timer.lose(error.message)

    def _renew_in_bulk(self, batch: list[_Entry]) -> None:
        try:
            response = self._send(_bulk_request(batch), batch)
        except LockstepError as error:
            if is_temporary(error):
                raise
            # A user who may renew its locks may still lack the permission for leases.
            self._bulk_allowed_at = self._api.clock() + _BULK_PAUSE
            for entry in batch:
                self._start([entry])
            return
        for entry, result in zip(batch, response.body["results"], strict=True):
            self._apply(entry, replace(response, body=result))

    def _apply(self, entry: _Entry, response: Response) -> None:
        result = response.body
        if result.get("status") in (404, 410):
            entry.timer.lose("its lease has ended.")
        elif "expires_in_ms" not in result:
            self._start([entry])
        elif not entry.renewal.checks_grant or _confirms_grant(result):
            _record(entry, response)
        else:
            self._start([entry])

    def _send(self, request: Request, batch: list[_Entry]) -> Response:
        """An attempt gets a third of the remaining time, so that time is left for other nodes."""
        remaining = min(filter(None, (entry.timer.remaining() for entry in batch)), default=0)
        limit = min(remaining / 3, self._api.settings.timeout)

        def has_ended() -> bool:
            return not any(entry.timer.is_live() for entry in batch)

        request = replace(request, timeout=limit, attempt_timeout=limit, cancelled=has_ended)
        return self._api.call(replace(request, purpose="renewal", after_close=True))


def _bulk_request(batch: list[_Entry]) -> Request:
    body = {"ids": [entry.renewal.lease_id for entry in batch]}
    return Request("POST", "/v1/leases:renew", body=body, repeatable=True)


def _record(entry: _Entry, renewed: Response) -> None:
    if entry.renewal.ends_at_loss and renewed.body.get("lost"):
        entry.timer.lose("the cluster has ended its grants.")
    else:
        entry.timer.renewed(Expiry.of(renewed))


def _confirms_grant(result: Json) -> bool:
    is_complete = result.get("lost") == [] and not result.get("lost_incomplete")
    return is_complete and bool(result.get("grants_held"))


def _is_releasing(entry: _Entry) -> bool:
    """Returns whether a release is under way. It needs the spare socket, and maybe a clean-up."""
    is_released = entry.timer.state() is GrantState.RELEASED
    return is_released and entry.cleanup.timer is entry.timer and entry.cleanup.needs_start()
