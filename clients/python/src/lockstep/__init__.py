"""The client of Lockstep, a coordination service.

with lockstep.connect() as ls, ls.lock("backup", wait=30) as grant:
    ls.kv.put("jobs/last", "done", if_held=grant)
"""

from ._client import Client, connect
from ._election import Election, Leader, Leadership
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
from ._ids import Ids, WorkerId
from ._key_value import KeyValue
from ._keys import Keys
from ._lease import Lease
from ._once import Claim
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
    "Election",
    "Grant",
    "GrantLostError",
    "GrantState",
    "Ids",
    "KeyValue",
    "Keys",
    "Leader",
    "Leadership",
    "Lease",
    "LockstepError",
    "Outcome",
    "Reset",
    "State",
    "Step",
    "TransactionResult",
    "UnavailableError",
    "Watch",
    "WorkerId",
    "connect",
]
