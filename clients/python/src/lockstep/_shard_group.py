"""Groups of shards."""

import inspect
import os
import threading
from collections.abc import Callable, Iterator
from datetime import datetime
from functools import partial

from ._api import Api
from ._bodies import UnguardedBodyError, finish_work
from ._encoding import Duration, Json, millis, seconds, ttl_text
from ._grant import Target
from ._history import history_request, read_history
from ._leases import Leases
from ._process import start_thread
from ._request import Request
from ._shard import Shard
from ._shard_drain import Drain
from ._shard_give_back import GiveBackRule
from ._shard_history import GroupHistory, read_group_change
from ._shard_join import Joiner, call_group
from ._shard_status import GroupStatus, GroupSummary, read_group_status, read_group_summary
from ._shard_worker import TICK, ShardWorker

_COUNT_MAX = 10_000
_WEIGHT_MAX = 1000
_OWNER_BYTES_MAX = 240
_DELAY_MS_MAX = 600_000


class ShardGroup:
    """A group of shards, with the settings of this client's worker."""

    def __init__(
        self, leases: Leases, name: str, count: int | None, fields: Json, rule: GiveBackRule
    ) -> None:
        if name == "":
            raise ValueError("The name of the group is empty. Give 1 to 255 bytes.")
        self._leases = leases
        self._target = Target("shard", (name,))
        self._count = None if count is None else _in_range("count", count, _COUNT_MAX)
        self._fields = fields
        self._rule = rule

    def run(
        self, task: Callable[[Shard], object], *, cancel: threading.Event | None = None
    ) -> None:
        """Joins the group, and calls `task` on a new thread for each shard that this worker owns.

        A task must return when `shard.stop` is set. If it returns or raises an Exception before
        that, it starts again after a pause. After at least three exceptions in a row that span
        `give_back_after`, the worker gives the shard back, and it moves if another worker can take
        it. After a lost lease, the worker joins again.

        `run` returns when `cancel` is set. Whatever ends it, it first stops the tasks, waits for
        them, and leaves the group. After a second interrupt, that goes on in the background.
        """
        if inspect.iscoroutinefunction(task):
            raise _needs_loop()
        worker = self._new_worker(task)
        if cancel and cancel.is_set():
            return
        try:
            while not worker.start(_ThreadRunner(worker, task)):
                self._leases.api.pause(TICK)
                if cancel and cancel.is_set():
                    return
            while not (worker.ended.wait(TICK) or (cancel and cancel.is_set())):
                pass
        finally:
            worker.scope.is_cancelled = True
            while not worker.has_ended():
                worker.ended.wait(TICK)
        if worker.error:
            raise worker.error

    def status(self) -> GroupStatus | None:
        """Returns the workers and the owner of each shard, or None if the group does not exist."""
        body = call_group(self._leases.api, Request("GET", self._target.path()))
        return None if body is None else read_group_status(body)

    def history(
        self, *, since: int | datetime | None = None, newest_first: bool = False, limit: int = 100
    ) -> GroupHistory:
        """Returns the changes after a revision or time, as far as the cluster still has them."""
        request = history_request(self._target.names[0], since, newest_first, {"kind": "shard"})
        return GroupHistory(*read_history(self._leases.api, request, limit, read_group_change))

    def drain(self, worker: str, *more_workers: str) -> int:
        """Asks workers to hand their shards over. Returns the number that they still own.

        Until its lease ends, a draining worker gets or keeps a shard only if no other worker can
        take it. If one of the workers does not exist, none of them drains.
        """
        return self._drain(worker, *more_workers).send()

    def drain_and_wait(
        self, worker: str, *more_workers: str, wait: Duration, cancel: threading.Event | None = None
    ) -> bool:
        """Drains workers, and waits until they own nothing or are gone.

        Returns False if they still own shards after the wait, or after `cancel_drain`. The workers
        keep draining when the wait ends.

        Args:
            wait: also covers an outage, and raises UnavailableError if it ends in one. The last
                requests can exceed it by the client's timeout. math.inf waits without end.
            cancel: ends the wait with CancelledError.
        """
        drain = self._drain(worker, *more_workers, cancel=cancel)
        return drain.send_and_wait(seconds("wait", wait))

    def cancel_drain(self, worker: str, *more_workers: str) -> None:
        """Lets draining workers take their share again."""
        self._drain(worker, *more_workers).send(undo=True)

    def resize(self, count: int, *, keep_tasks: bool = False) -> None:
        """Changes the number of shards. New workers give it or no count.

        All tasks stop, and start again with the new count when the last one has stopped. This call
        does not wait for that. With `keep_tasks`, only the tasks stop whose shards end or move. Use
        that only for work that does not depend on the count.
        """
        body: Json = {"count": _in_range("count", count, _COUNT_MAX), "keep_tasks": keep_tasks}
        self._call(Request("POST", f"{self._target.path()}:resize", body=body))

    def remove_worker(self, worker: str) -> None:
        """Ends a worker. Its shards move when it releases them, or when its lease ends."""
        body = {"worker": _worker_name(worker)}
        self._call(Request("POST", f"{self._target.path()}:remove", body=body))

    def delete(self) -> bool:
        """Deletes the group, unless a worker has a lease. Returns whether it existed."""
        return call_group(self._leases.api, Request("DELETE", self._target.path())) is not None

    def _new_worker(self, task: object) -> ShardWorker:
        if not callable(task):
            raise TypeError(f"task is of the type {type(task).__name__}. Give a function.")
        owner = self._leases.api.settings.owner_name().encode()[:_OWNER_BYTES_MAX]
        name = self._fields["worker"] or f"{owner.decode(errors='ignore')}-{os.urandom(4).hex()}"
        joiner = Joiner(self._leases, self._target, {**self._fields, "worker": name})
        return ShardWorker(self._leases, joiner, self._count, self._rule)

    def _drain(self, *workers: str, cancel: threading.Event | None = None) -> Drain:
        names = list(dict.fromkeys(map(_worker_name, workers)))
        return Drain(self._leases.api, self._target, names, cancel)

    def _call(self, request: Request) -> Json:
        return self._leases.api.call(request).body


class _ThreadRunner:
    repeats_stop = False

    def __init__(self, worker: ShardWorker, task: Callable[[Shard], object]) -> None:
        self._worker = worker
        self._task = task

    def start(self, shard: Shard) -> None:
        start_thread(f"shard-{shard.number}", partial(self._run, shard))

    def interrupt(self, shard: Shard) -> None:
        """Python cannot interrupt a thread, so the task has only `stop`."""

    def is_closed(self) -> bool:
        return False

    def _run(self, shard: Shard) -> None:
        failure = None
        try:
            if not shard.stop.is_set():
                finish_work(self._task(shard))
        except UnguardedBodyError as error:
            self._worker.fail(error)
        except Exception as error:
            failure = error
        except BaseException as error:
            self._worker.fail(error)
        self._worker.task_ended(shard, failure)


def group_pages(api: Api, prefix: str, problems: bool) -> Iterator[list[GroupSummary]]:
    """A page can be empty although more follow."""
    if not isinstance(prefix, str):
        raise TypeError(f"prefix is of the type {type(prefix).__name__}. Give a str.")
    query: Json = {"prefix": prefix or None, "problems": problems or None}
    while True:
        page = api.call(Request("GET", "/v1/shards", query)).body
        yield list(map(read_group_summary, page["items"]))
        if not page["more"]:
            return
        query = {**query, "after": page["next"]}


def worker_fields(
    worker: str | None,
    ttl: Duration,
    weight: int,
    maximum: int | None,
    grace: Duration,
    initial_delay: Duration,
    rebalance_delay: Duration,
) -> Json:
    """Checks the settings of a worker, and returns them as the fields of a join."""
    grace_ms = millis("grace", grace)
    if grace_ms and worker is None:
        raise ValueError("grace needs a name under which the worker returns. Give worker.")
    return {
        "worker": None if worker is None else _worker_name(worker),
        "ttl": ttl_text(ttl),
        "weight": _in_range("weight", weight, _WEIGHT_MAX),
        "max": None if maximum is None else _in_range("maximum", maximum, _COUNT_MAX),
        "grace": f"{grace_ms}ms" if grace_ms else None,
        "initial_delay": _delay_text("initial_delay", initial_delay),
        "rebalance_delay": _delay_text("rebalance_delay", rebalance_delay),
    }


def _delay_text(setting: str, delay: Duration) -> str | None:
    delay_ms = millis(setting, delay)
    if delay_ms > _DELAY_MS_MAX:
        raise ValueError(f"{setting} is {delay_ms / 1000:g} s. Give at most 10 minutes.")
    return f"{delay_ms}ms" if delay_ms else None


def _worker_name(worker: str) -> str:
    if not isinstance(worker, str):
        raise TypeError(f"worker is of the type {type(worker).__name__}. Give a str.")
    if not worker:
        raise ValueError("The name of the worker is empty. Give 1 to 256 bytes.")
    return worker


def _in_range(setting: str, number: int, maximum: int) -> int:
    if isinstance(number, bool) or not isinstance(number, int):
        raise TypeError(f"{setting} is {number!r}. Give an int.")
    if not 1 <= number <= maximum:
        raise ValueError(f"{setting} is {number}. Give 1 to {maximum:,}.")
    return number


def _needs_loop() -> TypeError:
    return TypeError("task is a coroutine function. Give a plain function, or use lockstep.aio.")
