"""The limit of a blocking step."""

import time
from collections.abc import Callable
from dataclasses import dataclass

_CHECK_INTERVAL = 0.1


@dataclass(frozen=True)
class Deadline:
    """A moment on time.monotonic. `check` raises an exception to end a wait before it."""

    at: float
    check: Callable[[], None]
    check_interval: float = _CHECK_INTERVAL

    def has_passed(self) -> bool:
        return time.monotonic() >= self.at

    def at_most(self, moment: float) -> "Deadline":
        return Deadline(min(self.at, moment), self.check, self.check_interval)

    def wait(self, wait_once: Callable[[float], object]) -> bool:
        """Calls `wait_once` with short timeouts. Returns whether it had a true result in time."""
        while (left := self.at - time.monotonic()) > 0:
            self.check()
            if wait_once(min(left, self.check_interval)):
                return True
        return False
