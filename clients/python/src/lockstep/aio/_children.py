"""Finds the tasks that work for a task, and to which asyncio does not pass its cancellation.

asyncio has no API for this. If its internals change, the search finds less, and does not fail.
"""

import asyncio
import contextlib
import gc
import inspect
import sys
from collections.abc import Iterator
from typing import Any

# It swallows a cancellation if its operand ends first, as `get` on a full queue always does.
_WAIT_FOR = getattr(asyncio.wait_for, "__code__", None) if sys.version_info < (3, 12) else None
# It passes only the first cancellation on.
_GROUP = getattr(asyncio, "TaskGroup", None)
_GROUP_EXIT = getattr(getattr(_GROUP, "__aexit__", None), "__code__", None)
# They show what they wrap only to the garbage collector. `async for` awaits the first one.
_WRAPPERS = ("async_generator_asend", "async_generator_athrow", "coroutine_wrapper")


def unreached_children(task: asyncio.Task[Any]) -> list[asyncio.Future[Any]]:
    """Also looks into the tasks that it awaits, directly or with `gather`."""
    unreached: list[asyncio.Future[Any]] = []
    pending: list[object] = [task]
    visited: set[object] = set()
    while pending:
        future = pending.pop()
        with contextlib.suppress(Exception):
            # After a `gather` has failed, the task no longer awaits its other children.
            if not asyncio.isfuture(future) or future.done() or future in visited:
                continue
            visited.add(future)
            if isinstance(future, asyncio.Task):
                children = list(filter(asyncio.isfuture, _in_frames(future)))
                unreached += children
                pending += [*children, getattr(future, "_fut_waiter", None)]
            elif type(future).__module__ == "asyncio.tasks":
                pending += getattr(future, "_children", ())
    return unreached


def _in_frames(task: asyncio.Task[Any]) -> Iterator[object]:
    awaited: object = task.get_coro()
    while awaited is not None:
        if inspect.iscoroutine(awaited) and (frame := awaited.cr_frame):
            if frame.f_code is _WAIT_FOR:
                yield frame.f_locals.get("fut")
            elif frame.f_code is _GROUP_EXIT:
                yield from getattr(frame.f_locals.get("self"), "_tasks", None) or ()
        awaited = _awaited_by(awaited)


def _awaited_by(awaitable: object) -> object:
    if inspect.iscoroutine(awaitable):
        return awaitable.cr_await
    if inspect.isasyncgen(awaitable):
        return awaitable.ag_await
    if inspect.isgenerator(awaitable):
        return awaitable.gi_yieldfrom
    if type(awaitable).__module__ == "builtins" and type(awaitable).__name__ in _WRAPPERS:
        return gc.get_referents(awaitable)[0]
    return None
