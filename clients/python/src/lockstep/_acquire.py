"""Acquires grants of every kind, at once or after a wait in the queue."""

import threading
import time
from dataclasses import replace

from ._encoding import Duration, Json, seconds, ttl_text
from ._errors import BusyError, CancelledError, GrantLostError, LockstepError, UnavailableError
from ._grant import Acquired, Target
from ._lease import Leases, lease_deletion, lease_renewal
from ._request import Request, Response
from ._timer import Expiry, LeaseTimer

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
        self._position: tuple[str, LeaseTimer] | None = None
        self._ticket: str | None = None

    def acquire(self, wait: Duration = 0) -> Acquired:
        wait = seconds("wait", wait)
        end = self._api.clock() + wait
        if self._cancel and self._cancel.is_set():
            raise CancelledError("cancelled", "The wait was cancelled.")
        try:
            # `cancel` does not end this request, because nobody would release its grant.
            response = self._api.call(self._target.acquisition({**self._fields, "ttl": self._ttl}))
            return self._hold(response, Expiry.of(response), separate_lease=False)
        except (BusyError, GrantLostError) as error:
            if wait == 0:
                error.message = f"{self._target.subject()} was not granted: {error.message}"
                raise
        try:
            return self._wait(end)
        finally:
            self._leave()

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
        if self._position and not self._position[1].is_live():
            self._leave()
        if self._position is None:
            granted = self._call(Request("POST", "/v1/leases", body={"ttl": self._ttl}))
            lease_id = granted.body["id"]
            self._position = (lease_id, self._leases.start_renewing_lease(lease_id, granted))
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
        acquired = self._hold(response, timer.expiry, separate_lease=True)
        timer.release()
        self._position = None
        return acquired

    def _hold(self, granted: Response, expiry: Expiry, separate_lease: bool) -> Acquired:
        target, token, lease_id = self._target, granted.body["token"], granted.body["lease"]
        shares_token = target.kind == "semaphore"
        if separate_lease and self._fields.get("mode") == "shared":
            # Guards accept a lease from level 3 on, which is also when renewals report "lost".
            shares_token = "lost" in self._call(lease_renewal(lease_id)).body
        renewal, release = target.renewal(lease_id), target.release(lease_id)
        timer = self._leases.start_renewing(
            target.subject(), expiry, renewal, release, self._cancel
        )
        return Acquired(target, token, lease_id, timer, separate_lease, shares_token)

    def _call(self, request: Request) -> Response:
        cancelled = self._cancel.is_set if self._cancel else None
        return self._api.call(replace(request, cancelled=cancelled))

    def _leave(self) -> None:
        if self._position:
            lease_id, timer = self._position
            self._position = self._ticket = None
            timer.release()
            self._leases.clean_up(lease_deletion(lease_id))
