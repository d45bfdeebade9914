"""Grants and leases."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from types import TracebackType
from typing import Any, Generic, TypeVar

from .. import _election, _grant, _ids, _lease, _once
from .._encoding import Duration, seconds
from .._errors import GrantLostError
from .._intent import enclosing_grants
from .._scope import calling_place
from .._timer import Callback, GrantState
from .._waiting_room import Waiter
from ._block import Block
from ._callbacks import CallbackQueue, at_once
from ._opening import Opening
from ._threads import Threads, on_thread
from ._waiting import await_turn

B = TypeVar("B", bound=_lease.Held)
H = TypeVar("H", bound="Held[Any]")


class Held(Generic[B]):
    """A lease or grant. Threads renew it, and its state needs no turn of the event loop.

    In doubt, the client cancels its `async with` block, which then raises GrantLostError.
    After a loss and a quarter of the TTL, it cancels the block again until it has ended.
    Callbacks run on the loop that registered them, and may be coroutine functions. Those for
    renewals run one at a time. Those for doubt and loss wait for no other callback.
    """

    def __init__(self, threads: Threads, blocking: B) -> None:
        self._threads = threads
        self._blocking = blocking
        self._renewals = CallbackQueue()
        # A cancelled task goes on before the thread of its release has changed the state.
        self._is_ending = False

    @property
    def state(self) -> GrantState:
        state = self._blocking.state
        return GrantState.RELEASED if self._is_ending and state is not GrantState.LOST else state

    @property
    def remaining(self) -> float:
        """The seconds for which you can rely on it without a further renewal."""
        return 0.0 if self._is_ending else self._blocking.remaining

    def check(self) -> None:
        """Raises GrantLostError unless the state is HELD. It sends no request."""
        self._check_not_ending()
        self._blocking.check()

    def on_doubt(self, callback: Callback) -> None:
        """Calls back whenever doubt begins, and at a loss without earlier doubt."""
        self._blocking._timer.on_doubt(at_once(callback))

    def on_lost(self, callback: Callback) -> None:
        self._blocking._timer.on_lost(at_once(callback))

    def on_renewed(self, callback: Callback) -> None:
        self._blocking._timer.on_renewed(self._renewals.in_order(callback))

    async def release(self) -> None:
        """Ends it, also if the task is cancelled meanwhile. A lost grant raises GrantLostError."""
        await self._end(self._blocking.release)

    async def __aenter__(self: H) -> H:
        """Raises GrantLostError unless the state is HELD, and RuntimeError in a second block."""
        self._check_not_ending()
        self._blocking.__enter__()
        try:
            self._block = Block(self._blocking._timer)
        except BaseException:
            self._blocking._abandon()
            raise
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        only_doubt_cancelled = self._block.end()
        if isinstance(error, GeneratorExit):
            self._blocking._abandon()  # A coroutine that is being closed cannot await.
            return
        is_released = self.state is GrantState.RELEASED
        # A block that suppresses the cancellation may still have left its work unfinished.
        was_cut_short = (
            only_doubt_cancelled
            if isinstance(error, asyncio.CancelledError)
            else error is None and self._block.was_cancelled and not is_released
        )
        doubt = self._doubt_error() if was_cut_short else None
        await self._end(partial(self._blocking.__exit__, kind, doubt or error, traceback))
        if doubt:
            raise doubt from error

    def __repr__(self) -> str:
        return repr(self._blocking)

    def _check_not_ending(self) -> None:
        if self.state is GrantState.RELEASED:
            raise self._blocking._timer.released_error()

    async def _end(self, function: Callable[[], None]) -> None:
        self._is_ending = True
        try:
            await self._threads.finish(function)
        except (RuntimeError, KeyboardInterrupt, SystemExit):
            self._blocking._abandon()  # The function may not have started.
            raise

    def _doubt_error(self) -> GrantLostError:
        timer = self._blocking._timer
        if timer.state() is GrantState.LOST:
            return timer.lost_error()
        message = f"{timer.subject} was in doubt, so the client cancelled its block."
        return GrantLostError("grant-in-doubt", message)


@dataclass(frozen=True)
class Wait:
    """The arguments of an acquire that decide where and how long it queues in the client."""

    duration: Duration
    kind: _grant.Kind
    names: tuple[str, ...]
    priority: int | None = None


def acquire(
    threads: Threads, kind: type[H], function: Callable[[], _lease.Held], wait: Wait | None = None
) -> Opening[H]:
    """Runs a blocking acquire. After a cancellation, the client ends what it has got."""
    place = calling_place()

    async def run() -> H:
        if wait and (duration := seconds("wait", wait.duration)):
            target = _grant.Target(wait.kind, tuple(dict.fromkeys(wait.names)))
            room = threads.leases.room
            waiter = Waiter(room, target.line(wait.priority), target.subject(), duration)
            waiter.holding = enclosing_grants(room.pid)
            return kind(threads, await _acquire_in_turn(threads, function, waiter, place))
        return kind(threads, await threads.call(function, _abandon, place=place))

    return Opening(run())


async def _acquire_in_turn(
    threads: Threads, function: Callable[[], _lease.Held], waiter: Waiter, place: str
) -> _lease.Held:
    """A cancelled wait keeps its place until its thread has ended, so that the bounds hold."""
    has_begun = False

    def run() -> _lease.Held:
        nonlocal has_begun
        has_begun = True
        try:
            return function()
        finally:
            waiter.room.leave(waiter)

    try:
        await await_turn(waiter)
        return await threads.call(run, _abandon, True, place, waiter)
    finally:
        if not has_begun:
            waiter.room.leave(waiter)


def _abandon(held: _lease.Held) -> None:
    held._abandon()


class Grant(Held[_grant.Grant], _grant.Guard):
    """A grant belongs to no task and is not re-entrant."""

    def __init__(self, threads: Threads, blocking: _grant.Grant) -> None:
        Held.__init__(self, threads, blocking)
        _grant.Guard.__init__(self, blocking._acquired)
        self.due = blocking.due


class Leadership(Grant):
    """The grant of an election."""

    proclaim = on_thread(_election.Leadership.proclaim)


class Claim(Grant):
    """The grant for the work of one period. A block without an exception or doubt completes it."""

    def __init__(self, threads: Threads, blocking: _once.Claim) -> None:
        super().__init__(threads, blocking)
        self.period = blocking.period
        self._complete = blocking.complete

    async def complete(self) -> None:
        """Marks the period as done and ends the claim, also if the task is cancelled meanwhile."""
        await self._end(self._complete)


class Lease(Held[_lease.Lease], _lease.LeaseRef):
    """The keys that you put with `lease=` end with this lease."""

    def __init__(self, threads: Threads, blocking: _lease.Lease) -> None:
        super().__init__(threads, blocking)
        self.id = blocking.id


class WorkerId(Lease):
    """A number that no other client has while this lease is held. See `lockstep.WorkerId`."""

    def __init__(self, threads: Threads, blocking: _ids.WorkerId) -> None:
        super().__init__(threads, blocking)
        self.number = blocking.number
        self.min_timestamp_ms = blocking.min_timestamp_ms
        self._check = blocking.check

    def check(self, timestamp_ms: int | None = None) -> None:
        """Raises GrantLostError as `lockstep.WorkerId.check` does. It sends no request."""
        self._check_not_ending()
        self._check(timestamp_ms)
