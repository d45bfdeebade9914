"""A program for version 0.6.0."""

import sys

import lockstep

name = sys.argv[1] + "lock"

with lockstep.connect() as ls:
    with ls.lock(name, max_hold=3600) as grant:
        try:
            with ls.lock(name, wait=30, fail_on_deadlock=True):
                raise AssertionError("the lock was granted twice")
        except lockstep.LockstepError as error:
            assert error.code == "deadlock", error
        grant.check()
    assert not ls.lock_status(name).holders
print("done")
