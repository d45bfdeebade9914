"""Acquires grants of every kind, at once or after a wait in the queue."""

import threading
import time
from collections.abc import Callable
from dataclasses import replace
from typing import TypeVar

from ._cleanup import Cleanup
from ._encoding import Duration, Json, seconds, ttl_text
from ._errors import BusyError, GrantLostError, LockstepError, UnavailableError
from ._grant import Acquired, Target
from ._leases import Leases, lease_deletion, lease_renewal
from ._request import Receipt, Request, Response
from ._timer import Expiry, LeaseTimer

G = TypeVar("G")

# A poll is short, so that the client soon leaves a node that has become silent.
_POLL_MAX = 5.0
_RETRY_PAUSE = 0.1


class Acquisition:
    """One call that acquires a grant.

    It waits with a lease and a durable ticket, so its position survives failed nodes and any
    length of wait. Deleting the lease cancels the wait, also for a request that arrives late.
    """

    def __init__(
        self,
        leases: Leases,
        target: Target,
        fields: Json,
        ttl: Duration,
        cancel: threading.Event | None = None,
    ) -> None:
        self._leases = leases
        self._api = leases.api
        self._target = target
        self._fields = fields
        self._ttl = ttl_text(ttl)
        self._cancel = cancel
        self._cleanups: list[Cleanup] = []
        self._position: tuple[str, LeaseTimer] | None = None
        self._ticket: str | None = None

    def acquire(self, grant: Callable[[Leases, Acquired], G], wait: Duration = 0) -> G:
        wait = seconds("wait", wait)
        return self._leases.acquire(
            lambda cleanups: grant(self._leases, self._acquire(cleanups, wait))
        )

    def _acquire(self, cleanups: list[Cleanup], wait: float) -> Acquired:
        self._cleanups = cleanups
        end = self._api.clock() + wait
        try:
            request = self._target.acquisition({**self._fields, "ttl": self._ttl})
            response = self._create(request, self._target.release)
            return self._hold(response, Expiry.of(response), separate_lease=False)
        except (BusyError, GrantLostError) as error:
            if wait == 0:
                error.message = f"{self._target.subject()} was not granted: {error.message}"
                raise
        self._leave()
        return self._wait(end)

    def _wait(self, end: float) -> Acquired:
        while True:
            failure: LockstepError | None = None
            try:
                if acquired := self._step(end):
                    return acquired
            except GrantLostError as error:
                failure = error
                self._leave()
            except UnavailableError as error:
                failure = error
            if self._api.clock() >= end:
                message = f"{self._target.subject()} did not become free in time. Wait longer."
                raise failure or BusyError("lock-held", message, status=423)
            if failure:
                time.sleep(_RETRY_PAUSE)

    def _step(self, end: float) -> Acquired | None:
        """Enters the queue or polls the ticket. Returns None while the grant is not there."""
        if self._position is None or not self._position[1].is_live():
            self._position = self._grant_lease()
        lease_id, timer = self._position
        if self._ticket is None:
            request = self._target.acquisition({**self._fields, "lease": lease_id, "keep": True})
        else:
            wait = max(0.0, min(end - self._api.clock(), _POLL_MAX))
            query = {"ticket": self._ticket, "wait": f"{int(wait * 1000) + 1}ms"}
            request = Request("GET", self._target.path(), query, wait=wait)
        response = self._call(request)
        if response.status == 202:
            self._ticket = response.body["ticket"]
            return None
        return self._hold(response, timer.expiry, separate_lease=True)

    def _grant_lease(self) -> tuple[str, LeaseTimer]:
        self._leave()
        request = Request("POST", "/v1/leases", body={"ttl": self._ttl})
        granted = self._create(request, lease_deletion)
        lease_id, expiry = granted.body["id"], Expiry.of(granted)
        subject, renewal = f"The lease {lease_id}", lease_renewal(lease_id)
        return lease_id, self._leases.start_renewing(self._cleanups[-1], subject, expiry, renewal)

    def _hold(self, granted: Response, expiry: Expiry, separate_lease: bool) -> Acquired:
        target, token, lease_id = self._target, granted.body["token"], granted.body["lease"]
        shares_token = target.kind == "semaphore"
        if separate_lease and self._fields.get("mode") == "shared":
            # Guards accept a lease from level 3 on, which is also when renewals report "lost".
            shares_token = "lost" in self._call(lease_renewal(lease_id)).body
        cleanup, renewal = self._cleanups[-1], target.renewal(lease_id)
        timer = self._leases.start_renewing(
            cleanup, target.subject(), expiry, renewal, self._cancel
        )
        return Acquired(target, token, lease_id, timer, cleanup, separate_lease, shares_token)

    def _create(self, request: Request, ending: Callable[[str], Request]) -> Response:
        """Sends a request that creates a lease."""
        cleanup = Cleanup(self._target.subject(), request, ending)
        self._cleanups.append(cleanup)
        return self._call(request, cleanup.receipt)

    def _call(self, request: Request, receipt: Receipt | None = None) -> Response:
        cancelled = self._cancel.is_set if self._cancel else None
        return self._api.call(replace(request, cancelled=cancelled), receipt)

    def _leave(self) -> None:
        """Gives up the lease, and with it the position in the queue."""
        self._position = self._ticket = None
        if self._cleanups:
            self._leases.clean_up(self._cleanups[-1])
            self._cleanups.pop()
