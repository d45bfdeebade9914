"""Lets a task queue in the client without a thread."""

import asyncio

from .._waiting_room import Waiter


async def await_turn(waiter: Waiter) -> None:
    """Returns when the waiter is admitted. The caller must make it leave in any case."""
    loop, woken = asyncio.get_running_loop(), asyncio.Event()

    def wake() -> bool:
        try:
            loop.call_soon_threadsafe(woken.set)
        except RuntimeError:
            if not loop.is_closed():
                raise
            return False
        return True

    waiter.room.enter(waiter, wake)
    while (sleep := waiter.time_to_sleep()) is not None:
        timer = loop.call_later(sleep, woken.set)
        try:
            await woken.wait()
        finally:
            timer.cancel()
        woken.clear()
