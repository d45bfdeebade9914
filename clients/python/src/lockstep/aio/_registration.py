"""A key that exists as long as its client runs."""

from functools import partial

from .. import _registration
from ._threads import Threads, on_thread


class Registration:
    """A key on a lease, which the client repairs. See `lockstep.Registration`."""

    def __init__(self, threads: Threads, blocking: _registration.Registration) -> None:
        self.key = blocking.key
        self._threads = threads
        self._blocking = blocking

    @property
    def is_registered(self) -> bool:
        return self._blocking.is_registered

    update = on_thread(_registration.Registration.update)

    async def close(self) -> None:
        """Deletes the key, also if the task is cancelled meanwhile."""
        await self._threads.finish(self._blocking.close)

    async def __aenter__(self) -> "Registration":
        return self

    async def __aexit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        if isinstance(error, GeneratorExit):
            self._blocking._abandon()  # A coroutine that is being closed cannot await.
        else:
            await self._threads.finish(partial(self._blocking.__exit__, kind, error, traceback))
