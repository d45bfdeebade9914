"""Serves the ids of a sequence from blocks in memory."""

import math
import operator
import os
import threading
from collections.abc import Callable, Iterator
from functools import partial

from ._api import Api
from ._encoding import escape
from ._errors import LockstepError, NoResourcesError
from ._process import Flag, start_thread
from ._request import Request, Response

_BLOCK_SIZE_MAX = 1_000_000
_CONFIRM_AFTER = 10.0
_UNCONFIRMED_MAX = 30.0
_PAUSE_AFTER_FAILURE = 1.0

# Has an item for each fork above this process, which may have the pid of an ended ancestor.
_forks: list[None] = []
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=partial(_forks.append, None))


class IdGenerator:
    """Takes the ids of a sequence in blocks, and fetches the next block in the background.

    The ids are unique, but they increase only within one generator. Threads can share it, and a
    forked process takes its own blocks. It needs no closing; unused ids become a gap.

    After a restore, an operator may let the sequence go on below the ids in memory. So the
    generator drops them when its client sees another cluster, and serves them only within 30 s of
    its last successful request.
    """

    def __init__(self, api: Api, sequence: str, block_size: int) -> None:
        if type(block_size) is not int or not 1 <= block_size <= _BLOCK_SIZE_MAX:
            raise ValueError(f"block_size is {block_size!r}. Give 1 to {_BLOCK_SIZE_MAX}.")
        self._api = api
        self._new_blocks = partial(_Blocks, api, f"/v1/ids/{escape(sequence)}:next", block_size)
        self._blocks: dict[tuple[int, int], _Blocks] = {}

    def next(self) -> int:
        """Returns the next id. It waits for the cluster only if it can serve none from memory.

        If it gets no block, it raises LockstepError, such as with the code "ids-exhausted" at the
        maximum of the sequence. A later call tries again.
        """
        taken = self._take(None)
        while isinstance(taken, Fetch):
            taken.ended.wait()
            taken = self._take(taken.failure)
        return taken

    def _take(self, failure: BaseException | None) -> "int | Fetch":
        self._api.check_open()
        process = (os.getpid(), len(_forks))
        blocks = self._blocks.get(process) or self._blocks.setdefault(process, self._new_blocks())
        return blocks.take(failure)


class Fetch:
    """Takes a block, or only confirms the cluster with an id that it discards."""

    def __init__(self, takes_block: bool, started_at: float) -> None:
        self.takes_block = takes_block
        self.started_at = started_at
        self.failure: BaseException | None = None
        self.ended = Flag()
        self._listeners: list[Callable[[], object]] = []

    def on_end(self, listener: Callable[[], object]) -> None:
        """The listener may run twice."""
        self._listeners.append(listener)
        if self.ended.is_set():
            listener()

    def end(self) -> None:
        self.ended.set()
        for listener in self._listeners:
            listener()


class _Blocks:
    """The ids of one process. One fetch runs at a time, so the blocks arrive in order."""

    def __init__(self, api: Api, path: str, block_size: int) -> None:
        self._api = api
        self._path = path
        self._block_size = block_size
        self._next_size = block_size  # It is smaller after a whole block did not fit.
        self._lock = threading.RLock()
        # An iterator advances in one step, so an exception from a signal handler repeats no id.
        self._unused: list[Iterator[int]] = []
        self._cluster = ""
        self._confirmed_at = self._paused_until = -math.inf
        self._running: Fetch | None = None

    def take(self, failure: BaseException | None) -> int | Fetch:
        """Returns an id. Without one, it raises `failure`, or returns the fetch to wait for."""
        with self._lock:
            self._keep_only_blocks_of(self._api.cluster.id)
            now = self._api.clock()
            age = now - self._confirmed_at
            for block in self._unused if age < _UNCONFIRMED_MAX else ():
                for taken in block:
                    if (self._needs_block() or age >= _CONFIRM_AFTER) and now >= self._paused_until:
                        self._fetch()
                    return taken
            if failure:
                raise failure
            return self._fetch()

    def _needs_block(self) -> bool:
        return sum(map(operator.length_hint, self._unused)) <= self._block_size // 2

    def _keep_only_blocks_of(self, cluster: str) -> None:
        if cluster != self._cluster:
            self._unused = []
            self._cluster = cluster

    def _fetch(self) -> Fetch:
        """Starts a fetch unless one runs. It has its own thread, so no caller can cancel it."""
        if self._running:
            return self._running
        fetch = Fetch(self._needs_block(), self._api.clock())
        try:
            start_thread("ids", partial(self._run, fetch))
            self._running = fetch
        except NoResourcesError as error:
            self._fail(fetch, error)
            fetch.end()
        return fetch

    def _run(self, fetch: Fetch) -> None:
        with self._lock:
            if self._running is not fetch:
                return  # An interrupt has ended the start.
        try:
            self._store(fetch, self._request(self._next_size if fetch.takes_block else 1))
        except BaseException as error:
            self._fail(fetch, error)
        with self._lock:
            self._running = None
        fetch.end()

    def _request(self, count: int) -> Response:
        """Halves the count until the ids fit below the maximum of the sequence."""
        while True:
            try:
                # A retry without a key only leaves a gap.
                return self._api.call(
                    Request("POST", self._path, {"count": count}, repeatable=True)
                )
            except LockstepError as error:
                if count == 1 or not _is_exhausted(error):
                    raise
                count //= 2

    def _store(self, fetch: Fetch, response: Response) -> None:
        ids = range(int(response.body["first"]), int(response.body["last"]) + 1)
        with self._lock:
            self._keep_only_blocks_of(response.cluster)
            self._confirmed_at = fetch.started_at
            if fetch.takes_block:
                self._unused = [*filter(operator.length_hint, self._unused), iter(ids)]
                self._next_size = self._block_size

    def _fail(self, fetch: Fetch, error: BaseException) -> None:
        with self._lock:
            fetch.failure = error
            self._paused_until = self._api.clock() + _PAUSE_AFTER_FAILURE
            if _is_exhausted(error):
                # The refusal also confirms the cluster, so the last ids in memory stay usable.
                self._confirmed_at = fetch.started_at
                self._next_size = 1


def _is_exhausted(error: BaseException) -> bool:
    return isinstance(error, LockstepError) and error.code == "ids-exhausted"
