"""Leases, and the methods that they share with grants."""

import contextlib
import threading
from abc import ABC, abstractmethod
from dataclasses import replace
from functools import partial
from types import TracebackType
from typing import TypeVar

from ._cleanup import Cleanup, lease_id_of
from ._errors import GrantLostError, LockstepError
from ._expiry import Expiry
from ._leases import Leases, lease_deletion, lease_renewal
from ._request import Request, Response
from ._timer import Callback, GrantState, LeaseTimer

H = TypeVar("H", bound="Held")
L = TypeVar("L", bound="Lease")


class Held(ABC):
    """A lease or grant, which the client renews until you release it or leave its `with` block."""

    def __init__(self, leases: Leases, timer: LeaseTimer, cleanup: Cleanup) -> None:
        self._leases = leases
        self._cleanup = cleanup
        self._timer = timer
        self._blocks: list[object] = []
        leases.warn_if_unreachable(timer, self)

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
        for timer in self._timers():
            timer.state()  # After a suspension, no other thread may have read the clock yet.
        return self._timer.stop

    def check(self) -> None:
        """Raises GrantLostError unless it and the enclosing grants are HELD, without a request."""
        try:
            for timer in self._timers():
                timer.check()
        except GrantLostError:
            self._timer.stop.mark_seen()
            raise

    def on_doubt(self, callback: Callback) -> None:
        """Calls back on a new thread whenever doubt begins, and at a loss without earlier doubt."""
        self._timer.on_doubt(self._timer.stop.mark_seen)
        self._timer.on_doubt(partial(self._leases.warn, callback))

    def on_lost(self, callback: Callback) -> None:
        """Calls back on a new thread at the loss."""
        self._timer.on_lost(partial(self._leases.warn, callback))

    def on_renewed(self, callback: Callback) -> None:
        """Calls back on a new thread after each renewal."""
        self._timer.on_renewed(partial(self._leases.call_back, callback))

    def release(self) -> None:
        """Ends it. If that fails or is interrupted, the client finishes it in the background.

        A lost grant raises GrantLostError, whereas a lost lease does not. A second call does
        nothing.
        """
        try:
            self._release()
        except BaseException:
            self._abandon()
            raise

    def __enter__(self: H) -> H:
        """Raises GrantLostError unless the state is HELD, and RuntimeError in a second block."""
        block = object()
        try:
            self._blocks.append(block)
            self._timer.block_thread = self._timer.block_thread or threading.get_ident()
            self._timer.check()
            if self._blocks[0] is not block:
                raise RuntimeError(
                    f"{self._timer.subject} is already in use by a with block, whose end"
                    " releases it. Acquire it again for each block."
                )
            self._enclose(is_block=True)
            return self
        except BaseException:
            # Python does not call __exit__ now, and the program may have no other reference.
            if self._blocks[:1] == [block]:
                self._abandon()
            raise

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        try:
            try:
                self._work_ended(error)
                if error is None:
                    self._finish()
                else:
                    self._release()
            except LockstepError:
                self._abandon()
                # A failed release must not replace the exception of the block.
                if error is None:
                    raise
        except BaseException:
            self._abandon()
            raise

    def __repr__(self) -> str:
        return f"<{self._timer.subject}: {self.state.value}>"

    @abstractmethod
    def _release(self) -> None: ...

    def _timers(self) -> list[LeaseTimer]:
        """Returns its own timer, and those of the grants that enclose its block."""
        return [self._timer]

    def _enclose(self, is_block: bool) -> None:  # noqa: B027 Nobody waits for a lease.
        """Records that the caller keeps it while it waits for other grants."""

    def _work_ended(self, error: BaseException | None) -> None:  # noqa: B027 A lease has no result.
        """Records the result that the release reports."""

    def _finish(self) -> None:
        """Ends a `with` block that has raised no exception."""
        self._release()

    def _send_end(self, request: Request, maybe_applied: bool = False) -> None:
        """`maybe_applied` says that an earlier call may have ended it."""
        has_block = self._timer.block_thread is not None
        try:
            self._leases.api.call(replace(request, purpose="release", after_close=has_block))
        except LockstepError as error:
            # Unless it has ended, the clean-up may still apply the request.
            is_open = maybe_applied or not isinstance(error, GrantLostError)
            if is_open and error.outcome == "not_applied":
                error.outcome = "unknown"
            raise

    def _abandon(self) -> None:
        if not self._timer.is_inherited():
            self._leases.clean_up(self._cleanup)


class LeaseRef:
    """The part of a lease that identifies it. A write takes it as `lease`."""

    id: str


class Lease(Held, LeaseRef):
    """The keys that you put with `lease=` end with this lease."""

    def __init__(self, leases: Leases, cleanup: Cleanup, granted: Response) -> None:
        self.id = lease_id_of(granted.body)
        subject, renewal = f"The lease {self.id}", lease_renewal(self.id)
        timer = leases.start_renewing(cleanup, subject, Expiry.of(granted), renewal)
        super().__init__(leases, timer, cleanup)

    def _release(self) -> None:
        if self._timer.is_inherited():
            return
        before = self._timer.release()
        if before is GrantState.LOST:
            self._leases.clean_up(self._cleanup, wait=True)
        elif before is not GrantState.RELEASED:
            with contextlib.suppress(GrantLostError):
                self._send_end(lease_deletion(self.id))
            self._cleanup.mark_ended()


def take_lease(leases: Leases, kind: type[L], request: Request, cleanups: list[Cleanup]) -> L:
    """Sends a request that creates a lease, and starts its renewals. See `Leases.acquire`."""
    cleanup = Cleanup("A lease", request, lease_deletion)
    cleanups.append(cleanup)
    return kind(leases, cleanup, leases.api.call(request, cleanup.receipt))
