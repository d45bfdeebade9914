"""Work that one client does once in each period."""

from datetime import datetime, timedelta

from ._encoding import Duration, millis
from ._errors import GrantLostError
from ._grant import Acquired, Grant
from ._intent import EVERY_MILLIS_MAX
from ._leases import Leases
from ._timer import GrantState


def period_at(unix_time: float, every: Duration) -> str:
    """Names a period after its start in UTC, as the Java client and the command line do."""
    length = millis("every", every)
    if length < 1000:
        raise ValueError("every is too short. Give at least 1 s.")
    now = int(unix_time * 1000)
    start = datetime(1970, 1, 1) + timedelta(milliseconds=now - now % length)
    return start.isoformat(timespec="milliseconds" if start.microsecond else "seconds") + "Z"


def choose_period(unix_time: float, every: Duration | None, period: str | None) -> str:
    """With a named period, `every` is only the interval of the job."""
    if period is None:
        if every is None:
            raise ValueError("The period is missing. Give cron, every or period.")
        return period_at(unix_time, every)
    if every is not None and not 1000 <= millis("every", every) <= EVERY_MILLIS_MAX:
        raise ValueError(f"every is {every}. With a period, give 1 s to 366 days.")
    return period


class Claim(Grant):
    """The grant for the work of one period.

    A `with` block completes the claim. If the block raises an exception, or if `stop` is set at
    its end, it only releases the claim, and a client can claim the period again. With `stop` set,
    the end of the block raises GrantLostError.

    Attributes:
        period: the name of the period. With a schedule, it is the due time in UTC.
    """

    def __init__(self, leases: Leases, acquired: Acquired) -> None:
        super().__init__(leases, acquired)
        self.period = acquired.period
        self._is_completing = False

    def complete(self) -> None:
        """Marks the period as done and ends the claim. Raises GrantLostError if it was lost.

        If the call fails or is interrupted, the client keeps trying in the background. After
        UnavailableError you can also call it again, to learn the result.
        """
        try:
            self._complete()
        except BaseException:
            self._abandon()
            raise

    def _complete(self) -> None:
        self._end_enclosure()
        if self._timer.is_inherited():
            raise self._timer.lost_error()
        # The request ends the lease, so a concurrent renewal would report a loss.
        if self._timer.release() is GrantState.LOST:
            self._release()
            raise self._timer.lost_error()
        done = self._acquired.target.repeatable("done", {"token": self.token})
        if self._first_end.acquire(blocking=False):
            self._cleanup.release_request = lambda _: done
            self._is_completing = True
        if not self._is_completing:
            raise self._timer.released_error()
        try:
            self._send_end(done)
        except GrantLostError as error:
            self._timer.lost_before_release(error.message)
            raise
        self._cleanup.mark_ended()

    def _finish(self) -> None:
        if self._first_end.locked():
            return
        if not (self.stop.is_set() or self._timer.was_doubted):
            self._complete()
            return
        # A renewal may have ended the doubt, but the work was told to stop.
        self._release()
        message = (
            f"{self._timer.subject} was told to stop, so the period is not done."
            " Call complete() in the block when the work is finished."
        )
        raise GrantLostError("grant-in-doubt", message)
