"""The headers that let the cluster report deadlocks, holders and jobs."""

import asyncio
import contextvars
import inspect
import threading
from dataclasses import dataclass
from types import FrameType

from ._encoding import Duration, escape, millis
from ._timer import LeaseTimer

_HOLDING_MAX = 16
_HOLD_MILLIS_MAX = 365 * 86_400_000
EVERY_MILLIS_MAX = 366 * 86_400_000


@dataclass(frozen=True)
class Intent:
    """The options of an acquire that travel in headers."""

    max_hold: Duration | None = None
    fail_on_deadlock: bool = False
    job: bool | Duration = False
    owner: str = ""
    clock_selects_period: bool = False

    def __post_init__(self) -> None:
        if self.max_hold is not None and not 0 < self.hold_millis() <= _HOLD_MILLIS_MAX:
            raise ValueError(f"max_hold is {self.max_hold}. Give 1 ms to 365 days, or None.")
        if not (isinstance(self.job, bool) or 1000 <= millis("job", self.job) <= EVERY_MILLIS_MAX):
            raise ValueError(f"job is {self.job}. Give True, or a period of 1 s to 366 days.")

    def hold_millis(self) -> int:
        return 0 if self.max_hold is None else millis("max_hold", self.max_hold)

    def headers(self, holding: str = "", waits: bool = False) -> dict[str, str]:
        headers = {"Lockstep-Holding": holding} if holding else {}
        if self.max_hold is not None:
            headers["Lockstep-Max-Hold"] = f"{self.hold_millis()}ms"
        if self.fail_on_deadlock:
            headers["Lockstep-On-Deadlock"] = "fail"
        if self.job:
            headers["Lockstep-Job"] = "true" if self.job is True else f"{millis('job', self.job)}ms"
            if self.clock_selects_period:
                headers["Lockstep-Period-Length"] = headers["Lockstep-Job"]
        if self.owner:
            headers["Lockstep-Owner"] = escape(self.owner)
        if waits:
            headers["Lockstep-Waiting"] = "true"
        return headers


NO_INTENT = Intent()


class Enclosure:
    """The code that must end before a grant is released: a `with` block, or a thread's work.

    A block counts only while its frame is on the stack. A suspended generator may go on in
    another thread, whatever this one waits for.

    Attributes:
        name: names the grant to the cluster. It is empty for a claim, for which nobody queues.
    """

    def __init__(self, name: str, client: object, timer: LeaseTimer, is_block: bool) -> None:
        self.name = name
        self.client = client
        self.timer = timer
        self.runner: object = _runner()
        self.frame = _frame_of_block() if is_block else None

    def begin(self) -> None:
        _open.set((*[other for other in _open.get() if other.runner][1 - _HOLDING_MAX :], self))

    def end(self) -> None:
        self.runner = self.frame = None


_open = contextvars.ContextVar[tuple[Enclosure, ...]]("lockstep_enclosures", default=())


def enclosing_grants(pid: int) -> str:
    """Names the grants of this process that cannot end while the caller waits."""
    return ",".join(each.name for each in enclosures(pid) if each.name)


def enclosures(pid: int) -> list[Enclosure]:
    """Returns those in which the caller runs, the innermost last."""
    candidates = [each for each in _open.get() if each.runner and each.timer.pid == pid]
    if not candidates:
        return []
    runner, stack, frame = _runner(), {id(None)}, inspect.currentframe()
    while frame:
        stack.add(id(frame))
        frame = frame.f_back
    return [each for each in candidates if each.runner is runner and id(each.frame) in stack]


def _runner() -> object:
    loop = asyncio._get_running_loop()
    return asyncio.current_task(loop) if loop else threading.current_thread()


def _frame_of_block() -> FrameType | None:
    """The block of a decorator is in this package, and has the name `guarded`."""
    frame, packages = inspect.currentframe(), (__package__, f"{__package__}.aio")
    while frame and frame.f_globals.get("__package__") in packages:
        if frame.f_code.co_name == "guarded":
            break
        frame = frame.f_back
    return frame
