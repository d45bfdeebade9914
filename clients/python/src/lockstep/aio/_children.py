"""Finds the tasks that work for a task, and to which asyncio does not pass its cancellation.

asyncio has no API for this. If its internals change, the search finds less, and does not fail.
"""

import asyncio
import inspect
import sys
from collections.abc import Iterator
from typing import Any

# It swallows a cancellation if its operand ends first, as `get` on a full queue always does.
_WAIT_FOR = asyncio.wait_for.__code__ if sys.version_info < (3, 12) else None
# It passes only the first cancellation on.
_GROUP_EXIT = asyncio.TaskGroup.__aexit__.__code__ if hasattr(asyncio, "TaskGroup") else None


def unreached_children(task: asyncio.Task[Any]) -> list[asyncio.Future[Any]]:
    """Also looks into the tasks that it awaits, directly or with `gather`."""
    unreached: list[asyncio.Future[Any]] = []
    pending: list[object] = [task]
    visited: set[object] = set()
    while pending:
        future = pending.pop()
        if future in visited:
            continue
        visited.add(future)
        pending += getattr(future, "_children", ())
        if isinstance(future, asyncio.Task):
            children = list(_in_frames(future))
            unreached += children
            pending += [*children, getattr(future, "_fut_waiter", None)]
    return unreached


def _in_frames(task: asyncio.Task[Any]) -> Iterator[asyncio.Future[Any]]:
    coroutine: object = task.get_coro()
    while inspect.iscoroutine(coroutine) and (frame := coroutine.cr_frame):
        if frame.f_code is _WAIT_FOR:
            yield from filter(asyncio.isfuture, [frame.f_locals.get("fut")])
        elif frame.f_code is _GROUP_EXIT:
            yield from getattr(frame.f_locals.get("self"), "_tasks", None) or ()
        coroutine = coroutine.cr_await
