"""Serves the ids of a sequence from blocks in memory."""

import asyncio
import contextlib
from functools import partial

from .. import _id_generator


class IdGenerator:
    """As `lockstep.IdGenerator`. A waiting task uses no thread, and a cancelled one loses no id."""

    def __init__(self, blocking: _id_generator.IdGenerator) -> None:
        self._blocking = blocking

    async def next(self) -> int:
        """Returns the next id. It waits for the cluster only if it can serve none from memory."""
        taken = self._blocking._take(None)
        while isinstance(taken, _id_generator.Fetch):
            ended = asyncio.Event()
            taken.on_end(partial(_set_on_loop, asyncio.get_running_loop(), ended))
            await ended.wait()
            taken = self._blocking._take(taken.failure)
        return taken


def _set_on_loop(loop: asyncio.AbstractEventLoop, event: asyncio.Event) -> None:
    with contextlib.suppress(RuntimeError):  # The loop is closed.
        loop.call_soon_threadsafe(event.set)
