"""Elections."""

import contextlib
import math
import threading
from collections.abc import Callable
from dataclasses import dataclass

from ._acquire import Acquisition
from ._api import Api
from ._bodies import finish_work
from ._cleanup import Cleanup
from ._encoding import Duration, Json, read_value
from ._errors import CancelledError, GrantLostError, LockstepError, UnavailableError, cancelled
from ._grant import Grant, Target
from ._leases import Leases, Take
from ._request import Request
from ._stream import Stream
from ._timer import GrantState

RETRY_PAUSE = 0.5


@dataclass(frozen=True)
class Leader:
    """The present leader of an election, with the value that it has published."""

    owner: str
    value: str
    token: int


class LeaderWatch(Stream[Leader | None]):
    """Yields the present leader, and then each change of the leader or its value.

    None means that nobody leads. The rest is as for a Watch. After an outage that is longer than
    the cluster's history, it skips to the present leader.
    """

    def __init__(self, api: Api, name: str) -> None:
        self._reported: list[Leader | None] = []
        super().__init__(api, name, {"kind": "election"}, initial=True, from_revision=None)

    def _on_state(self, revision: int, items: list[Json]) -> list[Leader | None]:
        return self._report(items)

    def _on_change(self, frame: Json) -> list[Leader | None]:
        return self._report(frame["events"])

    def _report(self, events: list[Json]) -> list[Leader | None]:
        """A transfer has two events in one revision, of which the last one counts."""
        is_vacant = not events or events[-1]["type"] == "vacant"
        before, self._reported = self._reported, [None if is_vacant else _read_leader(events[-1])]
        return [] if self._reported == before else self._reported


def _read_leader(body: Json) -> Leader:
    value = read_value(body) if "value" in body or "value_base64" in body else b""
    return Leader(body.get("owner", ""), value.decode(errors="replace"), body["token"])


class Leadership(Grant):
    """The grant of an election."""

    def proclaim(self, value: str) -> None:
        """Replaces the value that others see, such as the address of the leader."""
        if self.state is GrantState.LOST:
            raise self._timer.lost_error()
        path = f"{self._acquired.target.path()}:proclaim"
        # The lease may serve a later leadership, whose value this request must not change.
        body = {"token": self.token, "value": value}
        try:
            self._leases.api.call(Request("POST", path, body=body))
        except GrantLostError as error:
            self._timer.lose(error.message)
            raise


class Election:
    """An election, with the settings of this client's candidate."""

    def __init__(
        self, leases: Leases, name: str, ttl: Duration, value: str | None, priority: int | None
    ) -> None:
        self._leases = leases
        self._target = Target("election", (name,))
        self._ttl = ttl
        self._fields: Json = {"value": value, "priority": priority}

    def leader(self) -> Leader | None:
        """Returns the present leader, if there is one."""
        try:
            body = self._leases.api.call(Request("GET", self._target.path())).body
        except LockstepError as error:
            if error.code == "election-vacant":
                return None
            raise
        return _read_leader(body)

    def observe(self) -> LeaderWatch:
        """Follows the leader without campaigning."""
        return LeaderWatch(self._leases.api, self._target.names[0])

    def campaign(self, *, wait: Duration = 0, cancel: threading.Event | None = None) -> Leadership:
        """Becomes the leader, or raises BusyError after `wait`. The rest is as for a lock."""
        return self._leases.acquire(self._campaign(wait, cancel).take)

    def run(
        self, work: Callable[[Leadership], object], *, cancel: threading.Event | None = None
    ) -> None:
        """Calls `work` on this thread as the leader, and resigns when it has returned.

        The work must return when `leadership.stop` is set. If doubt was the cause, the client
        campaigns again, also during an outage. `run` returns when `cancel` is set, or when the
        work returns without doubt.
        """
        # An interrupt can come before the result of the campaign is in a variable.
        latest: list[Leadership] = []

        def take(cleanups: list[Cleanup]) -> Leadership:
            latest[:] = [self._campaign(math.inf, cancel).take(cleanups)]
            return latest[0]

        try:
            while True:
                try:
                    leadership = self._await_leadership(take, cancel)
                except CancelledError:
                    return
                if _lead(work, leadership):
                    return
        except BaseException:
            for leadership in latest:
                leadership._abandon()
            raise

    def _await_leadership(
        self, take: Take[Leadership], cancel: threading.Event | None
    ) -> Leadership:
        while True:
            try:
                return self._leases.acquire(take)
            except UnavailableError as error:
                self._log_outage(error)
                self._leases.api.pause(RETRY_PAUSE, cancel.is_set if cancel else None)
                if cancel and cancel.is_set():
                    raise cancelled() from None

    def _log_outage(self, error: UnavailableError) -> None:
        message = "%s is not available, and the campaign goes on. %s"
        self._leases.api.log.warning(message, self._target.subject(), str(error))

    def _campaign(self, wait: Duration, cancel: threading.Event | None) -> Acquisition[Leadership]:
        fields = {**self._fields, "owner": self._leases.api.settings.owner_name()}
        return Acquisition(self._leases, Leadership, self._target, fields, self._ttl, wait, cancel)


def _lead(work: Callable[[Leadership], object], leadership: Leadership) -> bool:
    """Runs the work to its end and resigns. Returns False if the leadership failed first."""
    timer = leadership._timer
    try:
        try:
            timer.block_thread = threading.get_ident()
            leadership._enclose(is_block=False)
            finish_work(work(leadership))
            leadership._work_ended(None)
            return timer.is_live() and not timer.was_doubted
        except BaseException as error:
            leadership._work_ended(error)
            raise
        finally:
            with contextlib.suppress(LockstepError):
                leadership.release()
    except LockstepError:
        # The work can fail before a renewal shows the loss. The resignation then shows it.
        if timer.was_doubted:
            return False
        raise
