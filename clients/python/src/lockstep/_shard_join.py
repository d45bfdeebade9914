"""Joins a group of shards."""

from dataclasses import dataclass, replace
from functools import partial

from ._api import Api
from ._cleanup import Cleanup
from ._encoding import Json
from ._errors import GrantLostError, LockstepError, UnavailableError, UntrustedError
from ._expiry import Expiry
from ._grant import Target
from ._leases import Leases, lease_deletion, lease_renewal
from ._renewer import Renewal
from ._request import Request
from ._timer import LeaseTimer

_RETRY_PAUSE = 0.5


@dataclass(frozen=True)
class WorkerLease:
    """The result of a join. `count` is that of the group at the time."""

    group: str
    worker: str
    count: int
    id: str
    timer: LeaseTimer
    cleanup: Cleanup


class Joiner:
    """Waits out outages, and the lease of an earlier worker with the same name."""

    def __init__(self, leases: Leases, group: Target, fields: Json) -> None:
        self._leases = leases
        self._group = group
        self._fields = fields
        self._subject = f"The worker {fields['worker']!r} of the group {group.names[0]!r}"
        self._has_joined = False

    def join(self, count: int | None) -> WorkerLease:
        """After the first join, `count` serves only to create a group that is gone."""
        api, logged = self._leases.api, set[str]()
        given = None if self._has_joined else count
        while True:
            try:
                return self._leases.acquire(partial(self._take, given))
            except LockstepError as error:
                if error.code == "group-not-found" and given != count:
                    given = count
                elif error.code == "count-differs" and self._has_joined:
                    given = None
                elif not _may_succeed_later(error):
                    raise
                else:
                    if error.code not in logged:
                        logged.add(error.code)
                        api.log.warning("%s waits to join. %s", self._subject, str(error))
                    api.pause(_RETRY_PAUSE)
                    api.check_wait()

    def _take(self, count: int | None, cleanups: list[Cleanup]) -> WorkerLease:
        request = self._group.acquisition({**self._fields, "count": count})
        request = replace(request, awaits_credentials=self._has_joined)
        cleanup = Cleanup(self._subject, request, lease_deletion)
        cleanups.append(cleanup)
        joined = self._leases.api.call(request, cleanup.receipt)
        self._has_joined = True
        lease_id = joined.body["lease"]
        # Tasks may still run after the client is closed, and their shards must not move meanwhile.
        renew = replace(lease_renewal(lease_id).request, after_close=True)
        renewal = Renewal(lease_id, renew, ends_at_loss=True)
        timer = self._leases.start_renewing(cleanup, self._subject, Expiry.of(joined), renewal)
        group, worker = self._group.names[0], self._fields["worker"]
        return WorkerLease(group, worker, joined.body["count"], lease_id, timer, cleanup)


def _may_succeed_later(error: LockstepError) -> bool:
    if isinstance(error, UnavailableError | GrantLostError):
        return not isinstance(error, UntrustedError)
    return error.code == "worker-exists" or error.status >= 500


def call_group(api: Api, request: Request) -> Json | None:
    """Returns None if the group does not exist."""
    try:
        return api.call(request).body
    except LockstepError as error:
        if error.code != "group-not-found":
            raise
        return None
