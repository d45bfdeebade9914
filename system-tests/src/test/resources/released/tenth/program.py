"""A program for version 0.10.0."""

import sys

import lockstep

prefix = sys.argv[1]

with lockstep.connect(owner="program") as ls:
    orders = prefix + "orders"
    ls.ids.set(orders, next=1000, max=1_000_000)
    assert ls.ids.sequence(orders).max == 1_000_000
    ids = ls.ids.generator(orders, block_size=10)
    assert [ids.next() for _ in range(25)] == list(range(1000, 1025))

    with ls.ids.worker_id(prefix + "pool", bits=4, ttl=60) as worker:
        worker.check(worker.min_timestamp_ms + 1)
        try:
            worker.check(worker.min_timestamp_ms + 3_600_000)
            sys.exit("a time beyond the limit has passed the check")
        except lockstep.LockstepError as error:
            assert error.code == "grant-in-doubt"
print("done")
