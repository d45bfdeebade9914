"""Elections."""

import asyncio
import math
from collections.abc import Awaitable, Callable
from functools import partial

from .. import _election
from .._encoding import Duration
from .._errors import LockstepError, UnavailableError
from ._bodies import finish_work
from ._held import Leadership, Wait, acquire
from ._opening import Opening
from ._threads import Threads, on_thread
from ._watch import Watch, open_watch


class Election:
    """An election, with the settings of this client's candidate."""

    def __init__(self, threads: Threads, blocking: _election.Election) -> None:
        self._threads = threads
        self._blocking = blocking

    leader = on_thread(_election.Election.leader)

    def observe(self) -> Opening[Watch[_election.Leader | None]]:
        """Follows the leader without campaigning. None means that nobody leads."""
        return open_watch(self._threads, self._blocking.observe)

    def campaign(self, *, wait: Duration = 0) -> Opening[Leadership]:
        """Becomes the leader, or raises BusyError after `wait`."""
        campaign = partial(self._blocking.campaign, wait=wait)
        names, priority = self._blocking._target.names, self._blocking._fields["priority"]
        return acquire(self._threads, Leadership, campaign, Wait(wait, "election", names, priority))

    async def run(self, work: Callable[[Leadership], Awaitable[object]]) -> None:
        """Awaits `work` as the leader, and resigns when it has ended.

        In doubt, the client cancels the work and campaigns again, also during an outage. `run`
        returns when the work returns without doubt.
        """
        while not await _lead(work, await self._await_leadership()):
            pass

    async def _await_leadership(self) -> Leadership:
        while True:
            try:
                return await self.campaign(wait=math.inf)
            except UnavailableError as error:
                self._blocking._log_outage(error)
            await asyncio.sleep(_election.RETRY_PAUSE)


async def _lead(work: Callable[[Leadership], Awaitable[object]], leadership: Leadership) -> bool:
    """Runs the work to its end and resigns. Returns False if the leadership failed first."""
    timer, is_done = leadership._blocking._timer, False
    cancellations = getattr(asyncio.current_task(), "cancelling", lambda: 0)  # Python 3.11
    before = cancellations()
    try:
        async with leadership:
            await finish_work(work(leadership))
            is_done = timer.is_live() and not timer.was_doubted
    except LockstepError as error:
        if timer.was_doubted and cancellations() > before:
            raise asyncio.CancelledError from error  # The error has replaced the cancellation.
        # The work can fail before a renewal shows the loss. The resignation then shows it.
        if not is_done and not timer.was_doubted:
            raise
    return is_done
