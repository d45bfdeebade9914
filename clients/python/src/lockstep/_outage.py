"""Lets the pauses between retries grow across calls."""

import math
import random

from ._clock import Clock

_PAUSE_MAX = 5.0
# After this time without a failure, the next one begins a new outage.
_MEMORY = 60.0


class Outage:
    """The time for which all calls have failed."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._began = self._last_fault = -math.inf

    def next_pause(self) -> float:
        """Records a failure, and returns a random pause of up to a quarter of the outage."""
        now = self._clock()
        if now - self._last_fault > _MEMORY:
            self._began = now
        self._last_fault = now
        limit = min((now - self._began) / 4, _PAUSE_MAX)
        return random.uniform(limit / 2, limit)

    def end(self) -> None:
        self._last_fault = -math.inf
