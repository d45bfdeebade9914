"""Passes callbacks from the client's threads to the loop that has registered them."""

import asyncio
import contextlib
import inspect
from collections import deque
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any, ParamSpec

P = ParamSpec("P")
Call = Callable[[], object]

# A loop keeps only weak references to its tasks.
_tasks: set[asyncio.Future[Any]] = set()


class CallbackQueue:
    """The callbacks of one source. On each loop, a call begins when the one before has ended.

    Only a coroutine that still runs makes calls wait, so plain functions keep up with the source.
    """

    def __init__(self) -> None:
        self._calls: dict[asyncio.AbstractEventLoop, deque[Call]] = {}

    def in_order(self, callback: Callable[P, object]) -> Callable[P, None]:
        """Returns a function for any thread, which queues the callback on the present loop."""
        return _on_loop(self._add, callback)

    def _add(self, call: Call) -> None:
        loop = asyncio.get_running_loop()
        if loop in self._calls:
            self._calls[loop].append(call)
        elif inspect.isawaitable(result := call()):
            self._calls[loop] = deque()
            _start(self._run_all(loop, _start(result)))

    async def _run_all(self, loop: asyncio.AbstractEventLoop, first: asyncio.Future[Any]) -> None:
        calls = self._calls[loop]
        try:
            # A task of its own keeps a call's failure or cancellation from ending this one.
            await asyncio.wait([first])
            while calls:
                await asyncio.wait([_start(_run(calls.popleft()))])
        finally:
            del self._calls[loop]


def at_once(callback: Callable[P, object]) -> Callable[P, None]:
    """Like `CallbackQueue.in_order`, for a warning, which no slow callback may delay."""
    return _on_loop(_begin, callback)


def _on_loop(accept: Callable[[Call], None], callback: Callable[P, object]) -> Callable[P, None]:
    loop = asyncio.get_running_loop()

    def schedule(*arguments: P.args, **options: P.kwargs) -> None:
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            loop.call_soon_threadsafe(accept, partial(callback, *arguments, **options))

    return schedule


async def _run(call: Call) -> None:
    if inspect.isawaitable(result := call()):
        await result


def _begin(call: Call) -> None:
    if inspect.isawaitable(result := call()):
        _start(result)


def _start(work: Awaitable[object]) -> asyncio.Future[Any]:
    task = asyncio.ensure_future(work)
    _tasks.add(task)
    task.add_done_callback(_tasks.discard)
    return task
