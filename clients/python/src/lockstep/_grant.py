"""Grants: locks, permits, leaderships and claims."""

import threading
from dataclasses import dataclass
from typing import Literal

from ._cleanup import Cleanup
from ._encoding import Json, escape, without_none
from ._errors import GrantLostError
from ._lease import Held
from ._leases import Leases, lease_deletion, lease_renewal
from ._request import Request
from ._timer import GrantState, LeaseTimer

Kind = Literal["lock", "semaphore", "election", "once"]

# The collection, the verb that acquires, and the noun in messages.
_WORDS: dict[Kind, tuple[str, str, str]] = {
    "lock": ("locks", "acquire", "The lock"),
    "semaphore": ("semaphores", "acquire", "The permit of"),
    "election": ("elections", "campaign", "The leadership of"),
    "once": ("once", "claim", "The claim of"),
}


@dataclass(frozen=True)
class Target:
    """The object of a grant. It builds the requests that concern the grant."""

    kind: Kind
    names: tuple[str, ...]

    def __post_init__(self) -> None:
        if not all(escape(name) for name in self.names):
            raise ValueError("The name is empty. Give 1 to 1,024 bytes.")

    def subject(self) -> str:
        return f"{_WORDS[self.kind][2]} {', '.join(map(repr, self.names))}"

    def path(self) -> str:
        return f"/v1/{_WORDS[self.kind][0]}/{escape(self.names[0])}"

    def acquisition(self, fields: Json) -> Request:
        if len(self.names) > 1:
            return Request("POST", "/v1/locks:acquire", body={**fields, "names": self.names})
        return Request("POST", f"{self.path()}:{_WORDS[self.kind][1]}", body=fields)

    def renewal(self, lease_id: str) -> Request:
        """Renews the grant itself, because its lease can outlive a forced release."""
        if self.kind == "once":
            return lease_renewal(lease_id)
        return self.repeatable("renew", {"lease": lease_id})

    def release(self, lease_id: str) -> Request:
        """Shared holders can have the same token, so the lease names the grant."""
        if self.kind == "once":
            return lease_deletion(lease_id)
        verb = "resign" if self.kind == "election" else "release"
        return self.repeatable(verb, {"lease": lease_id})

    def repeatable(self, verb: str, body: Json) -> Request:
        return Request("POST", f"{self.path()}:{verb}", body=body, repeatable=True)


@dataclass(frozen=True)
class Acquired:
    """The result of an acquire.

    Attributes:
        separate_lease: the client has granted the lease itself, so a release does not end it.
        shares_token: other holders can have the same token, so a guard names the lease too.
    """

    target: Target
    token: int
    lease_id: str
    timer: LeaseTimer
    cleanup: Cleanup
    separate_lease: bool
    shares_token: bool


class Grant(Held):
    """A grant belongs to no thread and is not re-entrant.

    Attributes:
        token: the fencing token, which is greater than that of every earlier grant of the name.
    """

    def __init__(self, leases: Leases, acquired: Acquired) -> None:
        super().__init__(leases, acquired.timer, acquired.cleanup)
        self.name = acquired.target.names[0]
        self.token = acquired.token
        self.lease_id = acquired.lease_id
        self._acquired = acquired
        self._first_end = threading.Lock()

    def _release(self) -> None:
        if self._timer.is_inherited():
            raise self._timer.lost_error()
        if not self._first_end.acquire(blocking=False):
            return
        if self._timer.release() is GrantState.LOST:
            # The cluster may count the grant as held for a little longer than the client does.
            self._leases.clean_up(self._cleanup, wait=True)
            raise self._timer.lost_error()
        try:
            self._send_end(self._acquired.target.release(self.lease_id))
        except GrantLostError as error:
            # After an attempt without a response, that attempt may have ended the grant.
            if error.outcome != "unknown" or error.code == "grant-lost":
                self._timer.lost_before_release(error.message)
        if self._acquired.separate_lease:
            self._leases.clean_up(self._cleanup, wait=True)
        else:
            self._cleanup.dismiss()
        if self.state is GrantState.LOST:
            raise self._timer.lost_error()


def guard_headers(grant: Grant | None) -> dict[str, str]:
    """An older node would ignore If-Leader and write, but it refuses an If-Lock with a kind."""
    if grant is None:
        return {}
    if not isinstance(grant, Grant):
        raise TypeError(f"if_held is of the type {type(grant).__name__}. Give a Grant.")
    acquired = grant._acquired
    kind = acquired.target.kind
    parameters = {
        "token": grant.token,
        "lease": grant.lease_id if acquired.shares_token else None,
        "kind": None if kind == "lock" else kind,
    }
    suffix = "".join(f";{name}={value}" for name, value in without_none(parameters).items())
    return {"If-Lock": escape(grant.name) + suffix}
