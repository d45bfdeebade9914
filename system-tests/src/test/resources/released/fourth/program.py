"""A program for version 0.4.0."""

import asyncio
import sys
import threading

import lockstep
import lockstep.aio

prefix = sys.argv[1]
done = threading.Event()


def consume(shard: lockstep.Shard) -> None:
    ls.kv.put(prefix + "offset", "17", if_held=shard)
    done.set()
    shard.stop.wait()


async def read() -> str:
    async with lockstep.aio.connect() as client, client.lock(prefix + "lock", wait=30):
        return (await client.kv.get(prefix + "offset")).text


with lockstep.connect() as ls:
    group = ls.shards(prefix + "group", 1)
    group.run(consume, cancel=done)
    assert group.status().count == 1
    group.delete()
assert asyncio.run(read()) == "17"
print("done")
