"""Clocks that also count the time for which the machine is suspended."""

import sys
import time
from collections.abc import Callable

Clock = Callable[[], float]

_JUMP_MIN = 0.03


class PortableClock:
    """The monotonic clock plus every forward jump of the wall clock, which may be a suspension."""

    def __init__(self, monotonic: Clock, wall: Clock) -> None:
        self._monotonic = monotonic
        self._wall = wall
        # The lead of the wall clock, and the sum of its jumps. Threads replace both at once.
        self._offset = (wall() - monotonic(), 0.0)

    def __call__(self) -> float:
        lead, jumps = self._offset
        # Two readings enclose the wall clock's, so a pause of this thread is not taken for a jump.
        before, wall, after = self._monotonic(), self._wall(), self._monotonic()
        if wall - after - lead > _JUMP_MIN:
            jumps += wall - after - lead
            self._offset = (wall - after, jumps)
        elif lead - (wall - before) > _JUMP_MIN:
            self._offset = (wall - before, jumps)
        return after + jumps


def system_clock() -> Clock:
    if sys.platform == "linux":
        return lambda: time.clock_gettime(time.CLOCK_BOOTTIME)
    return PortableClock(time.monotonic, time.time)
