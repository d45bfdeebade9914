"""The driver's command `use`: the code of a program that works under a grant."""

import contextlib
import os
import queue
import signal
import sys
import threading
from types import FrameType
from typing import TYPE_CHECKING, Any

import driver_ways
import lockstep
from driver_base import Json, boot_ms, describe

if TYPE_CHECKING:
    from driver import DrivenClient

_LIBRARY = os.path.dirname(lockstep.__file__) + os.sep
# TimeoutError is an OSError, so a client can mistake it for a failure of the network.
SIGNAL_ERRORS = {"interrupt": KeyboardInterrupt, "timeout": TimeoutError, "exit": SystemExit}


class Task:
    def __init__(self, client: "DrivenClient", handle: str) -> None:
        self.leaves = queue.SimpleQueue[bool]()
        self._client = client
        self._handle = handle
        self._command: Json = {}
        self._result: Json = {}
        self._grant: lockstep.Grant | None = None
        self._blocks = self._running_block = 0
        self._raised: BaseException | None = None
        self._raised_before: BaseException | None = None
        self._stopping = self._signalled = False
        self._started = threading.Event()
        self._ended = threading.Event()

    def run(self, command: Json) -> Json:
        self._command = command
        if command.get("by") in SIGNAL_ERRORS:
            signal.signal(signal.SIGUSR1, self._on_signal)
            sys.unraisablehook = self._on_unraisable
        self._started.set()
        try:
            self._use_once()
            self._use_again(command.get("again"))
        except BaseException as error:
            self._result["error"] = "own" if error is self._raised else repr(error)
            if error is self._raised:
                self._result["caught"] = [repr(error)]
        self._ended.set()
        raised = [] if self._raised is None else [repr(self._raised)]
        return {"ended_ms": int(boot_ms()), **self._result, "raised": raised}

    def interrupt(self) -> None:
        """Cancels the task, or signals the main thread until the handler has raised."""
        self._started.wait()
        if self._command["by"] == "cancel":
            self._client.cancels[self._handle].set()
            return
        self._stopping = True
        while not self._ended.wait(0.002):
            if not self._signalled:
                signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)

    def inspect(self) -> Json:
        """Reads the state first, so that it is a state from within the reported block."""
        return {"state": self._grant.state.value, "block": self._running_block}

    def _on_signal(self, number: int, frame: FrameType | None) -> None:
        if self._stopping and not self._signalled and _can_raise(frame):
            self._signalled, self._raised_before = True, self._raised
            self._raised = SIGNAL_ERRORS[self._command["by"]]("from the signal handler")
            raise self._raised

    def _on_unraisable(self, report: Any) -> None:
        """Python itself discards an exception in a finalizer, so the signal must come again."""
        if report.exc_value is self._raised:
            self._raised, self._signalled = self._raised_before, False
        else:
            sys.__unraisablehook__(report)

    def _use_once(self) -> None:
        try:
            if self._command["kind"] == "counter":
                self._result["value"] = self._client.ls.kv.add(self._command["name"], 1)
                return
            self._result["way"] = driver_ways.choose(self._command, is_async=False)
            self._use(self._result["way"])
        except lockstep.LockstepError as error:
            self._result.update(describe(error), ended_ms=int(boot_ms()))

    def _use(self, way: str) -> None:
        command, ls = self._command, self._client.ls
        if way == "Election.run":
            self._result["quiet_release"] = True
            ls.election(command["name"], ttl=command["ttl_ms"] / 1000).run(self._work_under)
        elif way.startswith("Mutex."):
            self._use_mutex(way, self._client.mutex(ls, command))
        else:
            with self._client.acquire(command) as grant:
                self._follow(grant)
                self._block(grant, command["block"])

    def _use_mutex(self, way: str, mutex: lockstep.Mutex) -> None:
        if way == "Mutex.__call__":
            mutex(lambda: self._work_under(mutex.grant))()
        elif way == "Mutex.__enter__":
            with mutex as grant:
                self._work_under(grant)
        elif mutex.acquire(timeout=self._command.get("wait_ms", 0) / 1000):
            self._work_under(mutex.grant)
            mutex.release()
        else:
            raise lockstep.BusyError("lock-held", "Busy.")

    def _follow(self, grant: lockstep.Grant) -> None:
        self._grant = grant
        self._result["token"] = grant.token
        self._client.observe(self._handle, grant, block_callbacks=False)
        fault = self._command.get("callbacks", "")
        self._client.add_faulty_callbacks(grant, fault, self._client.closed.wait)

    def _work_under(self, grant: lockstep.Grant) -> None:
        """Skips a later term of a leader."""
        if self._grant is None:
            self._follow(grant)
            self._work("held")

    def _block(self, grant: lockstep.Grant, ending: str) -> None:
        if ending == "nest":
            with contextlib.suppress(lockstep.LockstepError, RuntimeError), grant:
                self._work("held")
        self._work("held")
        if ending == "throw":
            self._raised = ValueError("from the block")
            raise self._raised
        if ending == "release":
            grant.release()
        else:
            self._result["work_done"] = not grant.stop.is_set()

    def _use_again(self, how: str | None) -> None:
        if self._grant is None:
            return
        with contextlib.suppress(lockstep.LockstepError, RuntimeError):
            if how == "release":
                self._grant.release()
            elif how == "enter":
                before = self._grant.state.value
                with self._grant:
                    self._work(before)

    def _work(self, state_before: str) -> None:
        self._blocks += 1
        self._running_block = self._blocks
        try:
            self._client.report(self._handle, "entered", block=self._blocks, before=state_before)
            _await_leave(self.leaves)
        finally:
            self._running_block = 0


def _await_leave(leaves: queue.SimpleQueue[bool]) -> None:
    leaves.get()


def _can_raise(frame: FrameType | None) -> bool:
    """Whether the main thread works in a block, or is below the first frame of a library call.

    No library can guard the first and the last instruction of the method that the program calls.
    """
    if frame is not None and frame.f_code is _await_leave.__code__:
        return True
    while frame is not None and frame.f_code is not Task._on_unraisable.__code__:
        frame = frame.f_back
        if frame is not None and frame.f_code.co_filename.startswith(_LIBRARY):
            return True
    return False
