"""Keys, counters, transactions and ids."""

from collections.abc import AsyncIterator
from datetime import datetime
from functools import partial

from .. import _ids, _keys
from .._encoding import Data, Duration
from .._grant import Guard
from .._key_value import KeyValue
from ._held import WorkerId, acquire
from ._id_generator import IdGenerator
from ._opening import Opening
from ._threads import Threads, on_thread


class Keys:
    """The keys of the cluster, as in `lockstep.Keys`. The function of `update` runs on a thread.

    A write that is cancelled makes no further attempt, but the cluster may have applied it.
    """

    def __init__(self, threads: Threads, blocking: _keys.Keys) -> None:
        self._threads = threads
        self._blocking = blocking

    get = on_thread(_keys.Keys.get)
    history = on_thread(_keys.Keys.history)
    put = on_thread(_keys.Keys.put)
    update = on_thread(_keys.Keys.update)
    delete = on_thread(_keys.Keys.delete)
    delete_prefix = on_thread(_keys.Keys.delete_prefix)
    add = on_thread(_keys.Keys.add)
    touch = on_thread(_keys.Keys.touch)
    txn = on_thread(_keys.Keys.txn)

    async def items(
        self, prefix: Data, *, stale: bool = False, at: int | datetime | None = None
    ) -> AsyncIterator[KeyValue]:
        """Yields the keys with a prefix, in order and as of one revision. It reads page by page."""
        async for item in self._threads.items(self._blocking._pages(prefix, stale, at)):
            yield item

    def guarded_by(self, grant: Guard) -> "Keys":
        """Returns a view of the same keys whose writes all have `if_held` for this grant."""
        return Keys(self._threads, self._blocking.guarded_by(grant))


class Ids:
    """Unique numbers. Those of a sequence increase, and can have gaps."""

    def __init__(self, threads: Threads, blocking: _ids.Ids) -> None:
        self._threads = threads
        self._blocking = blocking

    next = on_thread(_ids.Ids.next)
    reserve = on_thread(_ids.Ids.reserve)
    set = on_thread(_ids.Ids.set)
    sequence = on_thread(_ids.Ids.sequence)
    sequences = on_thread(_ids.Ids.sequences)

    def generator(self, sequence: str, *, block_size: int = 1000) -> IdGenerator:
        """Returns a generator that takes 1 to 1,000,000 ids at once. It sends no request yet."""
        return IdGenerator(self._blocking.generator(sequence, block_size=block_size))

    def worker_id(self, pool: str, *, bits: int, ttl: Duration = 15) -> Opening[WorkerId]:
        """Leases the smallest free number below 2**bits."""
        function = partial(self._blocking.worker_id, pool, bits=bits, ttl=ttl)
        return acquire(self._threads, WorkerId, function)
