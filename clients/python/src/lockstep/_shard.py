"""The grant of one shard."""

import threading

from ._api import Api
from ._errors import GrantLostError
from ._grant import Acquired, Guard, Target
from ._process import Flag
from ._shard_assignment import Assignment, OwnedShard
from ._timer import GrantState


class Shard(Guard):
    """The argument of one call of a task. The client renews it, and releases it after the task.

    Attributes:
        number: from 0 to the group's count minus 1.
        name: GROUP/NUMBER.
        worker: the name of this worker.
    """

    def __init__(self, assignment: Assignment, owned: OwnedShard) -> None:
        lease = assignment.lease
        target = Target("shard", (f"{lease.group}/{owned.number}",))
        super().__init__(
            Acquired(target, owned.token, lease.id, lease.timer, lease.cleanup, None, False)
        )
        self.number = owned.number
        self.worker = lease.worker
        self._assignment = assignment
        self._owned = owned
        self._timer = lease.timer
        self._earlier_doubts = lease.timer.doubts
        self._stop = Flag()

    @property
    def count(self) -> int:
        """The number of shards. Only a resize with `keep_tasks` changes it while the task runs."""
        return self._assignment.count

    @property
    def state(self) -> GrantState:
        """A shard that must move stays HELD until its task ends, and still guards writes."""
        return self._owned.end or self._timer.state()

    @property
    def remaining(self) -> float:
        """The seconds for which you can rely on it without a further renewal."""
        return 0.0 if self._owned.end else self._timer.remaining()

    @property
    def stop(self) -> threading.Event:
        """Is set for good when the task must return: at a move, in doubt, or when `run` ends."""
        if self.state is not GrantState.HELD or self._timer.doubts != self._earlier_doubts:
            self._stop.set()
        return self._stop

    def check(self) -> None:
        """Raises GrantLostError if `stop` is set. It sends no request."""
        self._check_held()
        if self.stop.is_set():
            subject = self._acquired.target.subject()
            raise GrantLostError("grant-in-doubt", f"{subject} was told to stop. End its task.")

    def __repr__(self) -> str:
        return f"<{self._acquired.target.subject()}: {self.state.value}>"

    def _check_held(self) -> None:
        if self._owned.end:
            subject = self._acquired.target.subject()
            raise GrantLostError("grant-lost", f"{subject} was {self._owned.end.value}.")
        self._timer.check()


def sign(api: Api, shard: Shard) -> str | None:
    if not isinstance(shard, Shard):
        raise TypeError(f"shard is of the type {type(shard).__name__}. Give a Shard.")
    shard._check_held()
    lease = shard._assignment.lease
    body = {"lease": lease.id, "shard": shard.number}
    grant: str | None = api.call(Target("shard", (lease.group,)).repeatable("sign", body)).body[
        "grant"
    ]
    return grant
