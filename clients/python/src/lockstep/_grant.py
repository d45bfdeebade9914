"""Grants: locks, permits, leaderships and claims."""

import re
import threading
from collections.abc import Hashable
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Literal

from ._cleanup import Cleanup
from ._encoding import Json, escape, without_none
from ._errors import GrantLostError, LockstepError
from ._idle_leases import OwnLease
from ._intent import Enclosure, enclosures
from ._lease import Held
from ._leases import Leases, lease_deletion, lease_renewal
from ._renewer import Renewal
from ._request import Request
from ._timer import GrantState, LeaseTimer

Kind = Literal["lock", "semaphore", "election", "once", "shard"]

_RESULT_MAX = len("failure;") + 64

# The collection, the verb that acquires, and the noun in messages.
_WORDS: dict[Kind, tuple[str, str, str]] = {
    "lock": ("locks", "acquire", "The lock"),
    "semaphore": ("semaphores", "acquire", "The permit of"),
    "election": ("elections", "campaign", "The leadership of"),
    "once": ("once", "claim", "The claim of"),
    "shard": ("shards", "join", "The shard"),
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

    def line(self, priority: int | None = None) -> Hashable:
        """Names the waits that the cluster serves in the order of their arrival."""
        return self.kind, self.names, priority

    def path(self) -> str:
        return f"/v1/{_WORDS[self.kind][0]}/{escape(self.names[0])}"

    def acquisition(self, fields: Json, headers: dict[str, str] | None = None) -> Request:
        if len(self.names) > 1:
            path, fields = "/v1/locks:acquire", {**fields, "names": self.names}
        else:
            path = f"{self.path()}:{_WORDS[self.kind][1]}"
        return Request("POST", path, body=fields, headers=headers or {})

    def renewal(self, lease_id: str) -> Renewal:
        """Renews the grant itself, because its lease can outlive a forced release."""
        if self.kind == "once":
            return lease_renewal(lease_id)
        return Renewal(lease_id, self.repeatable("renew", {"lease": lease_id}), checks_grant=True)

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
        own_lease: the lease, if the client has created it. A release then does not end it.
        shares_token: other holders can have the same token, so a guard names the lease too.
        due: the due time, if the acquire has stated a schedule.
        period: the period of a claim.
    """

    target: Target
    token: int
    lease_id: str
    timer: LeaseTimer
    cleanup: Cleanup
    own_lease: OwnLease | None
    shares_token: bool
    due: datetime | None = None
    period: str = ""


class Guard:
    """The part of a grant that identifies it. A write takes it as `if_held`.

    Attributes:
        token: the fencing token, which is greater than that of every earlier grant of the name.
    """

    def __init__(self, acquired: Acquired) -> None:
        self.name = acquired.target.names[0]
        self.token = acquired.token
        self._acquired = acquired

    @property
    def lease_id(self) -> str:
        """The lease of the grant. The keys that you put on it end with the release."""
        self._prevent_reuse()
        return self._acquired.lease_id

    def _prevent_reuse(self) -> None:
        if self._acquired.own_lease:
            self._acquired.own_lease.is_reusable = False


class Grant(Held, Guard):
    """A grant belongs to no thread and is not re-entrant.

    A `with` block that has learned of doubt, through `stop`, `check` or `on_doubt`, raises
    GrantLostError at its end. If its work is finished anyway, call `release` in the block.

    Attributes:
        due: the due time of this run, with the offset of its zone. It is None without `cron`.
    """

    def __init__(self, leases: Leases, acquired: Acquired) -> None:
        Held.__init__(self, leases, acquired.timer, acquired.cleanup)
        Guard.__init__(self, acquired)
        self.due = acquired.due
        self._first_end = threading.Lock()
        self._enclosure: Enclosure | None = None
        self._outer: list[Enclosure] = []
        self._result: dict[str, str] = {}

    def _work_ended(self, error: BaseException | None) -> None:
        self._timer.state()  # The clock may have set the stop.
        if isinstance(error, SystemExit) and isinstance(error.code, int | None):
            result = f"failure;exit status {error.code}" if error.code else "stopped;exit"
        elif self._timer.stop.peek() or not isinstance(error, Exception | None):
            result = f"stopped;{self._timer.stop_reason()}"
        else:
            result = "success" if error is None else f"failure;{type(error).__name__}"
        self._result = {"Lockstep-Result": re.sub("[^ -~]", "?", result)[:_RESULT_MAX]}

    def _timers(self) -> list[LeaseTimer]:
        return [self._timer, *(each.timer for each in self._outer if each.runner)]

    def _enclose(self, is_block: bool) -> None:
        self._end_enclosure()
        if is_block:
            self._follow_outer_grants()
        is_claim = self._acquired.target.kind == "once"
        name = "" if is_claim else f"{self._acquired.lease_id}:{self.token}"
        self._enclosure = Enclosure(name, self._leases, self._timer, is_block)
        self._enclosure.begin()

    def _follow_outer_grants(self) -> None:
        """In asyncio, the cancellation of the outer block reaches the inner one by itself."""
        self._outer = [
            each
            for each in enclosures(self._timer.pid)
            if each.client is self._leases and isinstance(each.runner, threading.Thread)
        ]
        for outer in self._outer:
            outer.timer.inner_stops.add(self._timer.stop)
            if outer.timer.state() is GrantState.LOST:
                raise outer.timer.lost_error()
            if outer.timer.was_doubted:
                self._timer.stop.set_for_doubt(outer.timer)

    def _end_enclosure(self) -> None:
        if self._enclosure:
            self._enclosure.end()
        for outer in self._outer:
            outer.timer.inner_stops.discard(self._timer.stop)

    def _finish(self) -> None:
        stop = self._timer.stop
        cause = stop.cause if stop.was_seen and not self._first_end.locked() else None
        self._release()
        # The loop of a leader has no end of its own, so closing the client leaves nothing undone.
        is_leader = self._acquired.target.kind == "election"
        if cause and not (is_leader and cause.stop_reason() == "closed"):
            if cause.state() is GrantState.LOST:
                raise cause.lost_error()
            message = (
                f"{cause.subject} was in doubt, because {cause.doubt_reason()}."
                " The block has seen the stop, so its work may be unfinished."
            )
            raise GrantLostError("grant-in-doubt", message)

    def _release(self) -> None:
        self._end_enclosure()
        if self._timer.is_inherited():
            raise self._timer.lost_error()
        if not self._first_end.acquire(blocking=False):
            return
        if self._timer.release() is GrantState.LOST:
            # The cluster may count the grant as held for a little longer than the client does.
            self._leases.clean_up(self._cleanup, wait=True)
            raise self._timer.lost_error()
        try:
            self._send_release()
        except GrantLostError as error:
            # After an attempt without a response, that attempt may have ended the grant.
            if error.outcome != "unknown" or error.code == "grant-lost":
                self._timer.lost_before_release(error.message)
        if self._acquired.own_lease:
            self._leases.clean_up(self._cleanup, wait=True)
        else:
            self._cleanup.mark_ended()
        if self.state is GrantState.LOST:
            raise self._timer.lost_error()

    def _send_release(self) -> None:
        """Makes the lease idle if the first attempt succeeds. Then no clean-up is needed."""
        api, lease, timer = self._leases.api, self._acquired.own_lease, self._timer
        request = replace(
            self._acquired.target.release(self._acquired.lease_id), headers=self._result
        )
        if lease is None or not lease.is_reusable or timer.had_trouble():
            self._send_end(request)
            return
        deadline = api.clock() + api.settings.timeout
        try:
            # The key keeps a late duplicate from ending a later grant on the lease.
            api.call(replace(request, repeatable=False, single_attempt=True, purpose="release"))
        except GrantLostError:
            raise
        except LockstepError as error:
            maybe_applied = error.outcome != "not_applied"
        else:
            self._leases.idle.keep(lease, timer.expiry, self._cleanup)
            return
        self._send_end(replace(request, deadline=deadline), maybe_applied)

    def _abandon(self) -> None:
        # Another thread may be making the lease idle while the clean-up deletes it.
        self._prevent_reuse()
        super()._abandon()
        self._end_enclosure()


def as_guard(setting: str, grant: Guard) -> Guard:
    if not isinstance(grant, Guard):
        raise TypeError(f"{setting} is of the type {type(grant).__name__}. Give a Grant or Shard.")
    return grant


def guard_headers(grants: tuple[Guard, ...]) -> dict[str, str]:
    """If-Lock names each kind of grant."""
    return {"If-Lock": ",".join(dict.fromkeys(map(_guard_text, grants)))} if grants else {}


def _guard_text(grant: Guard) -> str:
    acquired = grant._acquired
    kind = acquired.target.kind
    parameters = {
        "token": grant.token,
        "lease": acquired.lease_id if acquired.shares_token else None,
        "kind": None if kind == "lock" else kind,
    }
    suffix = "".join(f";{name}={value}" for name, value in without_none(parameters).items())
    return escape(grant.name) + suffix


def report_refusal(grants: tuple[Guard, ...], error: LockstepError) -> None:
    """Marks the refused grant as lost. A shard has the timer of its worker, which outlives it."""
    if error.code != "stale-token":
        return
    suspects = {_guard_text(grant): grant for grant in grants}
    refused = [g for g in suspects.values() if len(suspects) == 1 or _is_named_in(error, g)]
    # The refusal does not distinguish shared holders with one token. Their renewals do.
    if len(refused) == 1 and (acquired := refused[0]._acquired).target.kind != "shard":
        acquired.timer.lose("the cluster has refused a write with its fencing token (stale-token).")


def _is_named_in(refusal: LockstepError, grant: Guard) -> bool:
    named = refusal.problem.get(grant._acquired.target.kind), refusal.problem.get("given")
    return named == (grant.name, grant.token)
