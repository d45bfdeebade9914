"""The client of Lockstep for asyncio. Errors, events and other values are those of `lockstep`.

async with lockstep.aio.connect() as ls, ls.lock("backup", wait=30) as grant:
    await ls.kv.put("jobs/last", "done", if_held=grant)

PYTEST_DONT_REWRITE
"""

from ._client import Client, connect
from ._election import Election
from ._held import Claim, Grant, Leadership, Lease, WorkerId
from ._id_generator import IdGenerator
from ._keys import Ids, Keys
from ._mutex import Mutex
from ._opening import Opening
from ._registration import Registration
from ._shard_group import ShardGroup
from ._watch import PrefixCache, Watch

__all__ = [
    "Claim",
    "Client",
    "Election",
    "Grant",
    "IdGenerator",
    "Ids",
    "Keys",
    "Leadership",
    "Lease",
    "Mutex",
    "Opening",
    "PrefixCache",
    "Registration",
    "ShardGroup",
    "Watch",
    "WorkerId",
    "connect",
]
