"""Leases, and the methods that they share with grants."""

import contextlib
import threading
from abc import ABC, abstractmethod
from dataclasses import replace
from types import TracebackType
from typing import TypeVar

from ._api import Api
from ._encoding import escape
from ._errors import GrantLostError, LockstepError, UnavailableError
from ._process import PerProcess, start_thread
from ._renewer import Renewer
from ._request import Request, Response
from ._timer import Callback, Expiry, GrantState, LeaseTimer

H = TypeVar("H", bound="Held")

_CLEANUP_TIMEOUT = 2.0
_RENEWALS_BEFORE_USE_MAX = 3


def lease_renewal(lease_id: str) -> Request:
    return Request("POST", f"/v1/leases/{escape(lease_id)}:renew", repeatable=True)


def lease_deletion(lease_id: str) -> Request:
    return Request("DELETE", f"/v1/leases/{escape(lease_id)}", repeatable=True)


class Leases:
    """Starts and ends the renewals of one client."""

    def __init__(self, api: Api) -> None:
        self.api = api
        self._renewer = PerProcess(lambda: Renewer(api))

    def start_renewing(
        self,
        subject: str,
        expiry: Expiry,
        renewal: Request,
        release: Request,
        cancel: threading.Event | None = None,
    ) -> LeaseTimer:
        """Returns a timer in the state HELD. After a slow response, that needs a renewal first."""
        renewals = 0
        try:
            while expiry.is_in_doubt(self.api.clock()):
                if renewals == _RENEWALS_BEFORE_USE_MAX:
                    message = f"{subject} expires before the responses arrive. Use a longer ttl."
                    raise GrantLostError("grant-lost", message)
                expiry = Expiry.of(self.api.call(renewal))
                renewals += 1
        except LockstepError as error:
            self.clean_up(release)
            error.outcome = "applied"
            raise
        timer = LeaseTimer(subject, self.api.clock, expiry, cancel)
        self._renewer.get().add(timer, renewal)
        return timer

    def start_renewing_lease(self, lease_id: str, granted: Response) -> LeaseTimer:
        renewal, deletion = lease_renewal(lease_id), lease_deletion(lease_id)
        return self.start_renewing(f"The lease {lease_id}", Expiry.of(granted), renewal, deletion)

    def clean_up(self, request: Request) -> None:
        """Ends something that nobody uses or renews. The caller waits only briefly for that."""
        request = replace(request, after_close=True)
        try:
            self.api.call(replace(request, timeout=_CLEANUP_TIMEOUT))
        except UnavailableError:
            # An abandoned position in a queue could get the grant, and block others for its TTL.
            start_thread("cleanup", lambda: self._try(request))
        except LockstepError:
            pass  # It has ended already, or it expires.

    def close(self) -> None:
        self._renewer.get().lose_all()

    def _try(self, request: Request) -> None:
        with contextlib.suppress(LockstepError):
            self.api.call(request)


class Held(ABC):
    """A lease or grant, which the client renews until you release it or leave its `with` block."""

    def __init__(self, leases: Leases, timer: LeaseTimer) -> None:
        self._leases = leases
        self._timer = timer
        self._blocks: list[object] = []

    @property
    def state(self) -> GrantState:
        return self._timer.state()

    @property
    def remaining(self) -> float:
        """The seconds for which you can rely on it without a further renewal."""
        return self._timer.remaining()

    @property
    def stop(self) -> threading.Event:
        """Is set for good when the work must stop: at the first doubt, a release, or `cancel`."""
        return self._timer.stop

    def check(self) -> None:
        """Raises GrantLostError unless the state is HELD. It sends no request."""
        self._timer.check()

    def on_doubt(self, callback: Callback) -> None:
        """Calls back on a new thread whenever doubt begins, and at a loss without earlier doubt."""
        self._timer.on_doubt(callback)

    def on_lost(self, callback: Callback) -> None:
        """Calls back on a new thread at the loss."""
        self._timer.on_lost(callback)

    def on_renewed(self, callback: Callback) -> None:
        """Calls back on a new thread after each renewal."""
        self._timer.on_renewed(callback)

    @abstractmethod
    def release(self) -> None: ...

    def __enter__(self: H) -> H:
        """Raises GrantLostError unless the state is HELD, and RuntimeError in a second block."""
        block = object()
        try:
            self._blocks.append(block)
            self.check()
            if self._blocks[0] is not block:
                raise RuntimeError(
                    f"{self._timer.subject} is already in use by a with block, whose end"
                    " releases it. Acquire it again for each block."
                )
            return self
        except BaseException:
            # Python does not call __exit__ now, and the program may have no other reference.
            if self._blocks[:1] == [block]:
                with contextlib.suppress(LockstepError):
                    self.release()
            raise

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        if error is None:
            self._finish()
            return
        # A failed release must not replace the exception of the block.
        with contextlib.suppress(LockstepError):
            self.release()

    def __repr__(self) -> str:
        return f"<{self._timer.subject}: {self.state.value}>"

    def _finish(self) -> None:
        """Ends a `with` block that has raised no exception."""
        self.release()


class Lease(Held):
    """The keys that you put with `lease=` end with this lease."""

    def __init__(self, leases: Leases, lease_id: str, granted: Response) -> None:
        super().__init__(leases, leases.start_renewing_lease(lease_id, granted))
        self.id = lease_id

    def release(self) -> None:
        """Ends the lease and its keys. A lost lease is no error here."""
        if self._timer.is_inherited():
            return
        before = self._timer.release()
        if before is GrantState.LOST:
            self._leases.clean_up(lease_deletion(self.id))
        elif before is not GrantState.RELEASED:
            with contextlib.suppress(GrantLostError):
                self._leases.api.call(lease_deletion(self.id))
