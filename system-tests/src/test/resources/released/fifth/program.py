"""A program for version 0.5.0."""

import sys
import threading

import lockstep

prefix = sys.argv[1]
done = threading.Event()
still_owned = []


def consume(shard: lockstep.Shard) -> None:
    name = group.status().workers[0].name
    still_owned.append(group.drain(name))
    group.cancel_drain(name)
    done.set()
    shard.stop.wait()


with lockstep.connect() as ls:
    group = ls.shards(prefix + "group", 1, initial_delay=0.1, rebalance_delay=60)
    group.run(consume, cancel=done)
    assert still_owned[0] == 1
    assert [found.unowned for found in ls.shard_groups(prefix, problems=True)] == [1]
    group.delete()
print("done")
