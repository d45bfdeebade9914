"""Watches and caches."""

import asyncio
from collections.abc import Callable
from functools import partial
from typing import Generic, TypeVar

from .. import _prefix_cache
from .._encoding import Data, Duration
from .._key_value import KeyValue
from .._stream import Stream
from ._callbacks import CallbackQueue
from ._opening import Opening
from ._threads import Job, Threads

E = TypeVar("E")


class Watch(Generic[E]):
    """An asynchronous iterator of events, for one task at a time. See `lockstep.Watch`.

    A cancellation loses no event: the next iteration gets it.
    """

    def __init__(self, threads: Threads, stream: Stream[E]) -> None:
        self._threads = threads
        self._stream = stream
        self._reading: Job[list[E]] | None = None
        self._is_awaited = self._closed = False

    def __aiter__(self) -> "Watch[E]":
        return self

    async def __anext__(self) -> E:
        if self._is_awaited:
            raise RuntimeError("Another task reads this watch. Open one for each task.")
        self._is_awaited = True
        try:
            events = []
            if self._reading is None and self._stream._has_line():
                # Other tasks and cancellations get their turn before each event.
                await asyncio.sleep(0)
                events = self._stream._take(may_wait=False)
            events = events or await self._take_on_thread()
        finally:
            self._is_awaited = False
        if self._closed or not events:
            raise StopAsyncIteration
        return events[0]

    def close(self) -> None:
        self._closed = True
        self._stream.close()

    async def __aenter__(self) -> "Watch[E]":
        return self

    async def __aexit__(self, *exception: object) -> None:
        self.close()

    async def _take_on_thread(self) -> list[E]:
        if self._reading is None:
            self._reading = self._threads.start(partial(self._stream._take, may_wait=True))
        try:
            events = await self._reading.result()
        except Exception:
            self._reading = None
            raise
        self._reading = None
        return events


def open_watch(threads: Threads, function: Callable[[], Stream[E]]) -> Opening[Watch[E]]:
    async def run() -> Watch[E]:
        return Watch(threads, await threads.call(function, Stream.close))

    return Opening(run())


class PrefixCache:
    """A local copy of the keys with a prefix. See `lockstep.PrefixCache`."""

    def __init__(self, threads: Threads, blocking: _prefix_cache.PrefixCache) -> None:
        self._threads = threads
        self._blocking = blocking
        self._callbacks = CallbackQueue()

    @property
    def revision(self) -> int:
        return self._blocking.revision

    @property
    def is_connected(self) -> bool:
        return self._blocking.is_connected

    def get(self, key: Data) -> KeyValue | None:
        return self._blocking.get(key)

    def items(self) -> list[KeyValue]:
        return self._blocking.items()

    async def await_revision(self, revision: int, wait: Duration) -> bool:
        """Returns whether the copy has reached the revision in time, such as that of a write."""
        function = partial(self._blocking.await_revision, revision, wait)
        return await self._threads.call(function, waits=True)

    def add_listener(self, listener: _prefix_cache.Listener) -> None:
        """Passes the present State, and then each event, on the present loop.

        The listeners of a cache run one at a time and in order, also coroutine functions.
        """
        self._blocking.add_listener(self._callbacks.in_order(listener))

    def on_end(self, listener: _prefix_cache.EndListener) -> None:
        """Passes the error that reads raise once the updates have ended, on the present loop."""
        self._blocking.on_end(self._callbacks.in_order(listener))

    def close(self) -> None:
        self._blocking.close()

    async def __aenter__(self) -> "PrefixCache":
        return self

    async def __aexit__(self, *exception: object) -> None:
        self.close()
