"""A program for version 0.3.0."""

import sys

import lockstep
from lockstep import Compare, Step

prefix = sys.argv[1]
with lockstep.connect() as ls, ls.watch(prefix, prefix=True) as watch:
    with ls.lock(prefix + "lock", wait=30) as grant:
        ls.kv.put(prefix + "a", "1", if_held=grant)
        try:
            ls.lock(prefix + "lock")
            sys.exit("the lock has two holders")
        except lockstep.BusyError as error:
            assert error.code == "lock-held"
    assert isinstance(next(iter(watch)), lockstep.Changes)
    assert ls.kv.txn(when=[Compare.absent(prefix + "b")], then=[Step.add(prefix + "a")]).succeeded
    with ls.lease(ttl=60) as lease:
        ls.kv.put(prefix + "b", "leased", lease=lease)
    assert [item.text for item in ls.kv.items(prefix)] == ["2"]
    assert ls.ids.next(prefix + "ids") < ls.ids.next(prefix + "ids")
print("done")
