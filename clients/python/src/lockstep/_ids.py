"""Sequences and pools of worker ids."""

import time
from functools import partial

from ._cleanup import Cleanup
from ._encoding import Duration, escape, ttl_text
from ._errors import GrantLostError, LockstepError
from ._id_generator import IdGenerator
from ._lease import Lease, take_lease
from ._leases import Leases
from ._request import Request, Response
from ._sequence_info import SequenceInfo, read_sequence


class WorkerId(Lease):
    """A number that no other client has while this lease is held. Call `check` before each use.

    Attributes:
        min_timestamp_ms: earlier holders may have used times up to this one, in milliseconds
            since 1970. Use only later times, and wait if your clock is behind.
    """

    def __init__(self, leases: Leases, cleanup: Cleanup, granted: Response) -> None:
        self.number: int = granted.body["id"]
        self.min_timestamp_ms: int = granted.body["min_timestamp_ms"]
        super().__init__(leases, cleanup, granted)

    def check(self, timestamp_ms: int | None = None) -> None:
        """Raises GrantLostError unless it is HELD, and the time is within the cluster's limit.

        Pass the time that goes into the id. It must also be above `min_timestamp_ms`. Without
        it, the system's clock is compared with the limit. It sends no request.
        """
        super().check()
        if timestamp_ms is None:
            timestamp_ms = time.time_ns() // 1_000_000
        elif timestamp_ms <= self.min_timestamp_ms:
            raise GrantLostError(
                "grant-in-doubt",
                f"An earlier holder of this worker id may have used the time {timestamp_ms}."
                f" Wait until your clock is above {self.min_timestamp_ms}.",
            )
        if (excess := timestamp_ms - self._timer.expiry.max_timestamp_ms) > 0:
            raise GrantLostError(
                "grant-in-doubt",
                f"The time {timestamp_ms} is {excess} ms above the limit of this worker id."
                " Use the clock's time, and correct a clock that is ahead of the cluster's.",
            )


class Ids:
    """Unique numbers. Those of a sequence increase, and can have gaps."""

    def __init__(self, leases: Leases) -> None:
        self._leases = leases

    def next(self, sequence: str) -> int:
        """Returns the next number of a sequence."""
        return self.reserve(sequence, 1).start

    def reserve(self, sequence: str, count: int) -> range:
        """Returns `count` consecutive numbers of a sequence."""
        # A retry without a key only leaves a gap, whereas a key costs a log entry for each call.
        path = f"/v1/ids/{escape(sequence)}:next"
        body = self._leases.api.call(Request("POST", path, {"count": count}, repeatable=True)).body
        return range(int(body["first"]), int(body["last"]) + 1)

    def generator(self, sequence: str, *, block_size: int = 1000) -> IdGenerator:
        """Returns a generator that takes 1 to 1,000,000 ids at once. It sends no request yet."""
        return IdGenerator(self._leases.api, sequence, block_size)

    def set(
        self, sequence: str, *, next: int | None = None, max: int | None = None, force: bool = False
    ) -> SequenceInfo:
        """Raises the next id, or sets the maximum of a sequence. Needs the permission `admin`.

        A sequence that is already past `next` keeps its position, so the call is safe to repeat.

        With `force`, the call also lowers the sequence. That undoes the leap of a restore, or ends
        the wait, but goes no lower than the backup's position. The sequence can then repeat ids.
        So stop its users first, and give an id above all that are in use.
        """
        body: dict[str, object] = {
            name: str(id) for name, id in (("next", next), ("max", max)) if id is not None
        }
        if force:
            body["force"] = True
        request = Request("POST", f"/v1/ids/{escape(sequence)}:set", body=body)
        return read_sequence(self._leases.api.call(request).body)

    def sequence(self, name: str) -> SequenceInfo | None:
        """Reads a sequence without taking an id. Returns None if it was never used or set."""
        try:
            body = self._leases.api.call(Request("GET", f"/v1/ids/{escape(name)}")).body
        except LockstepError as error:
            if error.code != "name-not-found":
                raise
            return None
        return read_sequence(body)

    def sequences(self, prefix: str = "") -> list[SequenceInfo]:
        """Lists the sequences whose names begin with `prefix`."""
        found: list[SequenceInfo] = []
        query = {"prefix": prefix or None}
        while True:
            page = self._leases.api.call(Request("GET", "/v1/ids", query)).body
            found.extend(map(read_sequence, page["items"]))
            if not page["more"]:
                return found
            query = {**query, "after": page["next"]}

    def worker_id(self, pool: str, *, bits: int, ttl: Duration = 15) -> WorkerId:
        """Leases a free number below 2**bits."""
        body = {"bits": bits, "ttl": ttl_text(ttl)}
        request = Request("POST", f"/v1/worker-ids/{escape(pool)}:lease", body=body)
        return self._leases.acquire(partial(take_lease, self._leases, WorkerId, request))
