"""Runs the calls of the blocking client on threads, and passes cancellations to them."""

import asyncio
import atexit
import contextlib
import functools
import threading
import time
import weakref
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar

from .._errors import NoResourcesError
from .._leases import Leases
from .._process import PerProcess
from .._scope import Scope
from .._transport import CALLS_MAX
from .._waiting_room import Waiter
from .._workers import Workers

P = ParamSpec("P")
T = TypeVar("T")

_FINISH_MAX = 2.0
_TICK = 0.01


class Job(Generic[T]):
    """A function on a thread. Its result goes either to the task or to `discard`."""

    def __init__(
        self, function: Callable[[], T], scope: Scope, discard: Callable[[T], object] | None
    ) -> None:
        self.scope = scope
        self.has_ended = False
        self._function = function
        self._discard = discard
        self._loop = asyncio.get_running_loop()
        self._ended = asyncio.Event()
        self._lock = threading.Lock()
        self._results: list[T] = []
        self._error: BaseException | None = None
        self._is_abandoned = False

    def run(self) -> None:
        try:
            self._results.append(self.scope.run(self._function))
        except BaseException as error:
            self._error = error
        self._discard_if_abandoned()
        self.has_ended = True
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            self._loop.call_soon_threadsafe(self._ended.set)

    async def result(self) -> T:
        """After a cancellation, the caller may wait again, or must call `abandon`."""
        await self._ended.wait()
        if self._error:
            raise self._error
        return self._results[0]

    def abandon(self) -> None:
        self._is_abandoned = True
        self._discard_if_abandoned()

    def _discard_if_abandoned(self) -> None:
        with self._lock:
            if self._is_abandoned and self._results and self._discard:
                self._discard(self._results.pop())


class Threads:
    """Short calls share a limited pool. Waits and releases never queue, and hold up no call."""

    def __init__(self, leases: Leases) -> None:
        self.leases = leases
        self._clock = leases.api.clock
        self._short = PerProcess(lambda: Workers("call", CALLS_MAX))
        self._long = PerProcess(lambda: Workers("wait"))
        self._releases = PerProcess(lambda: leases.reserve.new_pool("release"))
        self._abandoned = PerProcess(weakref.WeakSet[Job[Any]])
        self._lock = PerProcess(threading.Lock)
        _all.get().add(self)

    async def call(
        self,
        function: Callable[[], T],
        discard: Callable[[T], object] | None = None,
        waits: bool = False,
        place: str = "",
        waiter: Waiter | None = None,
    ) -> T:
        """A cancellation ends the function's calls. Raises NoResourcesError without a thread.

        Args:
            discard: ends a result that arrives in spite of a cancellation, and must not block.
            waits: the function can take longer than the client's timeout.
            place: the place of the call in the program, for the log.
            waiter: the admitted waiter of the function's acquire.
        """
        self._releases.get()  # In a forked process, this makes it a part of the new reserve.
        job = Job(function, Scope(None if waits else self._clock(), place, waiter=waiter), discard)
        try:
            (self._long if waits else self._short).get().run(job.run, may_queue=not waits)
            return await job.result()
        except BaseException:
            job.scope.is_cancelled = True
            self._abandon(job)
            raise

    async def items(self, pages: Iterator[list[T]]) -> AsyncIterator[T]:
        """Reads each page on a thread."""
        while (page := await self.call(lambda: next(pages, None))) is not None:
            for item in page:
                yield item

    async def finish(self, function: Callable[[], T]) -> T:
        """A cancellation reaches the caller at once, but the function runs to its end."""
        job = Job(function, Scope(), None)
        try:
            self._releases.get().run(job.run, may_queue=True)
        except NoResourcesError:
            job.run()  # Without a reserve nothing is held, so it has no request to wait for.
        try:
            return await job.result()
        except BaseException:
            self._abandon(job)
            raise

    def start(self, function: Callable[[], T]) -> Job[T]:
        job = Job(function, Scope(), None)
        self._long.get().run(job.run)
        return job

    def await_abandoned(self, end: float | None = None) -> None:
        """Gives the functions of cancelled tasks a little time to release their grants."""
        end = end or time.monotonic() + _FINISH_MAX
        with self._lock.get():
            jobs = list(self._abandoned.get())
        while not all(job.has_ended for job in jobs) and time.monotonic() < end:
            time.sleep(_TICK)

    def _abandon(self, job: Job[Any]) -> None:
        job.abandon()
        with self._lock.get():
            self._abandoned.get().add(job)


def on_thread(
    method: Callable[Concatenate[Any, P], T],
) -> Callable[Concatenate[Any, P], Coroutine[Any, Any, T]]:
    """Makes a method for a class that has `_threads`, and the blocking object in `_blocking`."""

    @functools.wraps(method)
    async def call(self: Any, /, *arguments: P.args, **options: P.kwargs) -> T:
        threads: Threads = self._threads
        return await threads.call(functools.partial(method, self._blocking, *arguments, **options))

    return call


def _finish_at_exit() -> None:
    """Runs before the cleaner's function for the exit, which waits for the clean-ups."""
    end = time.monotonic() + _FINISH_MAX
    for threads in list(_all.get()):
        threads.await_abandoned(end)


_all = PerProcess(weakref.WeakSet[Threads])
atexit.register(_finish_at_exit)
