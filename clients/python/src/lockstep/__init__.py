"""The client of Lockstep, a coordination service.

with lockstep.connect() as ls, ls.lock("backup", wait=30) as grant:
    ls.kv.put("jobs/last", "done", if_held=grant)

The package lockstep.aio has the same client for asyncio.

PYTEST_DONT_REWRITE: without this word, pytest warns if a program imports the package first.
"""

from ._client import Client, connect
from ._election import Election, Leader, Leadership, LeaderWatch
from ._errors import (
    BusyError,
    CancelledError,
    ConditionError,
    GrantLostError,
    LockstepError,
    Outcome,
    UnavailableError,
)
from ._grant import Grant
from ._history import History, HistoryEntry
from ._id_generator import IdGenerator
from ._ids import Ids, WorkerId
from ._key_value import KeyValue
from ._keys import Keys
from ._lease import Lease
from ._lock_status import Holder, LockStatus, Waiter
from ._monitor import ConnectionState, Subscription
from ._mutex import Mutex
from ._once import Claim
from ._prefix_cache import PrefixCache
from ._registration import Registration
from ._sequence_info import SequenceInfo
from ._shard import Shard
from ._shard_group import ShardGroup
from ._shard_history import GroupChange, GroupHistory
from ._shard_status import GroupStatus, GroupSummary, ShardStatus, WorkerStatus
from ._timer import GrantState
from ._transaction import Compare, Step, TransactionResult
from ._watch import Change, Changes, Reset, State, Watch

__all__ = [
    "BusyError",
    "CancelledError",
    "Change",
    "Changes",
    "Claim",
    "Client",
    "Compare",
    "ConditionError",
    "ConnectionState",
    "Election",
    "Grant",
    "GrantLostError",
    "GrantState",
    "GroupChange",
    "GroupHistory",
    "GroupStatus",
    "GroupSummary",
    "History",
    "HistoryEntry",
    "Holder",
    "IdGenerator",
    "Ids",
    "KeyValue",
    "Keys",
    "Leader",
    "LeaderWatch",
    "Leadership",
    "Lease",
    "LockStatus",
    "LockstepError",
    "Mutex",
    "Outcome",
    "PrefixCache",
    "Registration",
    "Reset",
    "SequenceInfo",
    "Shard",
    "ShardGroup",
    "ShardStatus",
    "State",
    "Step",
    "Subscription",
    "TransactionResult",
    "UnavailableError",
    "Waiter",
    "Watch",
    "WorkerId",
    "WorkerStatus",
    "connect",
]
