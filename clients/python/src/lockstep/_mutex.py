"""A lock object that a program creates once and uses many times."""

import asyncio
import contextvars
import functools
import inspect
import math
import threading
from collections.abc import Callable
from types import TracebackType
from typing import ParamSpec, TypeVar

from ._acquire import Acquisition
from ._bodies import Body, is_generator
from ._cleanup import Cleanup
from ._encoding import Duration
from ._errors import BusyError
from ._grant import Grant
from ._leases import Leases
from ._lock_status import read_lock_status

P = ParamSpec("P")
T = TypeVar("T")


def running_generator(kind: int = inspect.CO_GENERATOR) -> object:
    """Identifies the innermost generator of the stack, in which a block can change threads."""
    frame = inspect.currentframe()
    while frame and not frame.f_code.co_flags & kind:
        frame = frame.f_back
    return frame and (id(frame), frame.f_code)


class _Hold:
    """One acquire. A block keeps its hold after a `release`, but without the grant."""

    def __init__(self, is_block: bool) -> None:
        self.is_block = is_block
        self.thread = threading.current_thread()
        self.generator = running_generator()
        self.grant: Grant | None = None

    def belongs_to_caller(self) -> bool:
        """A pool gives each job its own context, and may resume a generator on another thread."""
        if self.thread is not threading.current_thread():
            return False
        # A wait on the thread of a loop would keep the holder's task from running.
        return not self.generator or self in _in_context.get() or bool(asyncio._get_running_loop())


_in_context = contextvars.ContextVar[tuple[_Hold, ...]]("lockstep_holds", default=())


class Mutex:
    """A lock of the cluster with the methods of threading.Lock, and a decorator.

    Threads can share it. Each gets a grant of its own, which only that thread or the
    generator that has acquired it can release: after a loss, a release could otherwise end the
    grant of the next holder. It is not re-entrant.
    """

    def __init__(
        self,
        leases: Leases,
        name: str,
        wait: Duration,
        new_acquisition: Callable[[Duration], Acquisition[Grant]],
    ) -> None:
        self.name = name
        self._leases = leases
        self._wait = wait
        self._new_acquisition = new_acquisition
        # A dict needs no call, at which an interrupt could come.
        self._holds: dict[_Hold, None] = {}

    @property
    def grant(self) -> Grant:
        """The grant of this thread, for `check` and `if_held`. Raises RuntimeError without one."""
        hold = self._find()
        if not (hold and hold.grant):
            raise self._not_held()
        return hold.grant

    def acquire(self, blocking: bool = True, timeout: Duration = -1) -> bool:
        """Returns False if the lock stays busy. Raises UnavailableError if no node could tell."""
        if not blocking and timeout != -1:
            raise ValueError("A call that does not block has no timeout. Give only one of them.")
        wait = 0 if not blocking else math.inf if timeout == -1 else timeout
        hold = _Hold(is_block=False)
        try:
            grant = self._acquire(hold, wait)
            if not hold.generator:
                grant._enclose(is_block=False)
        except BaseException as error:
            self._abandon(hold, ends_block=False)
            if isinstance(error, BusyError):
                return False
            raise
        return True

    def release(self) -> None:
        """Raises GrantLostError if the lock was lost. The thread can then acquire it again."""
        hold = None
        try:
            hold = self._find()
            if not (hold and hold.grant):
                raise self._not_held()
            hold.grant.release()
            self._end(hold, ends_block=False)
        except BaseException:
            self._abandon(hold or self._find(), ends_block=False)
            raise

    def locked(self) -> bool:
        """Asks the cluster whether any client holds the lock."""
        return bool(read_lock_status(self._leases.api, self.name).holders)

    def __enter__(self) -> Grant:
        """Raises BusyError after the `wait` of the mutex."""
        hold = _Hold(is_block=True)
        try:
            return self._acquire(hold, self._wait).__enter__()
        except BaseException:
            self._abandon(hold)
            raise

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        hold = None
        try:
            if not (hold := self._find(block=True)):
                raise RuntimeError(
                    f"Another thread has entered the lock {self.name!r}. Leave it there."
                )
            hold.is_block = False
            if hold.grant:
                hold.grant.__exit__(kind, error, traceback)
            self._end(hold)
        except BaseException:
            self._abandon(hold or self._find(block=True))
            raise

    def __call__(self, function: Callable[P, T]) -> Callable[P, T]:
        """Returns a function that holds the lock during each call.

        If a call returns a concurrent future, the function waits for it. If it returns a
        coroutine, or wraps a generator function, the call raises TypeError.
        """
        if is_generator(function) or inspect.iscoroutinefunction(function):
            raise TypeError(
                "The body of a generator or coroutine would run after the release."
                " Use a with block in the generator, or lockstep.aio."
            )
        body = Body(function)

        @functools.wraps(function)
        def guarded(*arguments: P.args, **options: P.kwargs) -> T:
            with self:
                result = function(*arguments, **options)
                body.finish(result)
                return result

        return guarded

    def _find(self, block: bool = False) -> _Hold | None:
        """Returns the caller's newest open block, or its newest hold with a grant."""
        holds = [h for h in reversed(self._holds.copy()) if (h.is_block if block else h.grant)]
        generator, thread = running_generator(), threading.current_thread()
        found = (
            [hold for hold in holds if generator and hold.generator == generator]
            or [hold for hold in holds if hold.thread is thread]
            or (holds if block and len(holds) == 1 else [])
        )
        return found[0] if found else None

    def _not_held(self) -> RuntimeError:
        return RuntimeError(f"This thread does not hold the lock {self.name!r}. Acquire it.")

    def _acquire(self, hold: _Hold, wait: Duration) -> Grant:
        """An interrupt can come before the result is in a variable of the caller."""
        own = [other for other in self._holds.copy() if other.belongs_to_caller()]
        if any((grant := other.grant) and not grant._timer.is_inherited() for other in own):
            raise RuntimeError(f"This thread already holds the lock {self.name!r}. Release it.")
        if hold.generator:
            _in_context.set((hold, *[other for other in _in_context.get() if other.grant]))

        def take(cleanups: list[Cleanup]) -> Grant:
            hold.grant = self._new_acquisition(wait).take(cleanups)
            self._holds[hold] = None
            if own and own[-1].is_block and not hold.is_block:
                # The block has released the lock for a while, and its end must release it again.
                hold.is_block, hold.generator = True, own[-1].generator
                hold.grant._timer.block_thread = hold.thread.ident
                del self._holds[own[-1]]
            return hold.grant

        return self._leases.acquire(take)

    def _end(self, hold: _Hold, ends_block: bool = True) -> None:
        hold.grant = None
        if ends_block or not hold.is_block:
            self._holds.pop(hold, None)

    def _abandon(self, hold: _Hold | None, ends_block: bool = True) -> None:
        if hold:
            if hold.grant:
                hold.grant._abandon()
            self._end(hold, ends_block)
