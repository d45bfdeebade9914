"""Runs the clean-ups of a client in the background."""

import atexit
import math
import random
import threading
import time
import weakref
from collections.abc import Callable
from dataclasses import dataclass, field, replace

from ._api import Api
from ._cleanup import Cleanup
from ._encoding import Json
from ._errors import LockstepError, is_temporary
from ._process import Flag, PerProcess
from ._request import Request
from ._reserve import Reserve

_WAIT_MAX = 2.0
# The timeout starts short and grows, so that a clean-up also succeeds on a slow network.
_TIMEOUT_MIN = 2.0
_TIMEOUT_MAX = 16.0
_TICK = 0.01
# Time without a leader does not count for a lease, so its own ttl is no limit for a clean-up.
_AGE_MAX = 24 * 3600.0
_OPEN_MAX = 10_000
_THREADS_MAX = 64


@dataclass(eq=False)
class _Job:
    cleanup: Cleanup
    started_at: float = field(default_factory=time.monotonic)
    tried: Flag = field(default_factory=Flag)
    failures: int = 0


class Cleaner:
    """A pool makes the first attempt of each clean-up. One further thread makes all retries.

    Attributes:
        acquiring: the thread of each open acquire, which may still start a clean-up.
    """

    def __init__(self, api: Api, reserve: Reserve) -> None:
        self.acquiring: dict[object, int] = {}
        self._api = api
        self._jobs: set[_Job] = set()
        self._reserve = reserve
        self._first_attempts = reserve.new_pool("cleanup", _THREADS_MAX)
        self._retries = reserve.new_pool("cleanup-retry", 1)
        self._closed_at = math.inf
        _cleaners.get().add(self)

    def start(self, cleanup: Cleanup, wait: bool = False) -> None:
        """Stops the renewals and ends the grant. A second start does nothing.

        Args:
            wait: waits briefly for the first attempt, so that the next call finds the grant free.
        """
        if cleanup.timer:
            cleanup.timer.release()
        if not cleanup.needs_start():
            return
        job = _Job(cleanup)
        try:
            self._jobs.add(job)
            self._reserve.revive()
            has_thread = self._first_attempts.submit(lambda: self._run(job))
            cleanup.is_started = True
        except BaseException:
            self._jobs.discard(job)  # The caller starts it again.
            raise
        if wait and has_thread:
            job.tried.wait(_WAIT_MAX)

    def tick(self) -> None:
        """Nothing is due, because the pools have all the work."""

    def is_busy(self) -> bool:
        return bool(self.acquiring or self._jobs)

    def has_jobs(self) -> bool:
        return bool(self._jobs)

    def close(self, is_urgent: Callable[[], bool]) -> None:
        """Gives the open clean-ups a little time. They make no attempt after that."""
        self._closed_at = min(self._closed_at, time.monotonic())
        # A signal handler may close the client while its own thread is in an acquire.
        own = {threading.get_ident()}
        while set(self.acquiring.copy().values()) - own or self._jobs:
            if time.monotonic() >= self._closed_at + _WAIT_MAX or is_urgent():
                for job in self._jobs.copy():
                    self._give_up(job, "The client was closed.")
                return
            self._await_jobs()

    def finish_at_exit(self, end: float) -> None:
        while self._jobs and time.monotonic() < end:
            self._await_jobs()

    def _await_jobs(self) -> None:
        if self._jobs:
            self._reserve.revive()
        time.sleep(_TICK)

    def _run(self, job: _Job) -> None:
        self._attempt(job)
        job.tried.set()
        if len(self._jobs) > _OPEN_MAX:
            self._give_up(job, "Too many clean-ups are open.")
        if job in self._jobs:
            self._retries.submit(self._retry)

    def _failed_jobs(self) -> list[_Job]:
        return [job for job in self._jobs.copy() if job.tried.is_set()]

    def _retry(self) -> None:
        pause = 0.05
        while jobs := self._failed_jobs():
            time.sleep(random.uniform(pause / 2, pause))
            pause = min(2 * pause, 0.5)
            for job in jobs:
                if time.monotonic() >= job.started_at + _AGE_MAX:
                    self._give_up(job, "No attempt succeeded for a day.")
                elif job in self._jobs:
                    self._attempt(job)

    def _attempt(self, job: _Job) -> None:
        timeout = min(_TIMEOUT_MIN * (1 + job.failures), _TIMEOUT_MAX)

        def send(request: Request) -> Json:
            request = replace(
                request,
                timeout=timeout,
                after_close=True,
                cancelled=lambda: self._is_late(job),
                purpose="cleanup",
            )
            return self._api.call(request).body

        try:
            if job.cleanup.attempt(send):
                self._jobs.discard(job)
        except BaseException as error:  # No signal handler runs on this thread.
            job.failures += 1
            if self._is_late(job):
                self._give_up(job, "The client was closed.")
            elif isinstance(error, LockstepError) and not is_temporary(error):
                self._give_up(job, str(error))
            elif job.failures == 1:
                message = "%s may still be held. The client keeps trying to release it. %s"
                self._api.log.warning(message, job.cleanup.subject, str(error))

    def _is_late(self, job: _Job) -> bool:
        """Returns whether the time that a closed client gives to a clean-up is over."""
        return time.monotonic() >= max(self._closed_at, job.started_at) + _WAIT_MAX

    def _give_up(self, job: _Job, reason: str) -> None:
        if job in self._jobs:
            message = "%s may stay held until its ttl ends, because the clean-up failed. %s"
            self._api.log.warning(message, job.cleanup.subject, reason)
            self._jobs.discard(job)


def _finish_at_exit() -> None:
    """The threads are daemons, so the end of a program would abandon their work."""
    end = time.monotonic() + _WAIT_MAX
    for cleaner in list(_cleaners.get()):
        cleaner.finish_at_exit(end)


_cleaners = PerProcess(weakref.WeakSet[Cleaner])
atexit.register(_finish_at_exit)
