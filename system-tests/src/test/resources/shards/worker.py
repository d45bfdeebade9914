"""A worker of MixedWorkersIT: worker.py threads|asyncio NAME TTL_SECONDS."""

import asyncio
import os
import signal
import sys
import time
from pathlib import Path

import lockstep
import lockstep.aio

STYLE, NAME, TTL = sys.argv[1:]
LOG = os.open(f"{NAME}.work", os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)


def log(shard: lockstep.Shard, step: str) -> None:
    now = Path("/proc/uptime").read_text().split()[0]
    if shard.remaining > 0:
        os.write(LOG, f"{now} {shard.number} {shard.token} {NAME} {step}\n".encode())


def run_threads() -> None:
    def work(shard: lockstep.Shard) -> None:
        log(shard, "start")
        ls.kv.put(f"offsets/{shard.number}", str(shard.token), if_held=shard)
        while not shard.stop.wait(0.1):
            log(shard, "work")
        time.sleep(0.3)
        log(shard, "stop")

    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with lockstep.connect() as ls:
        ls.shards("orders", 64, worker=NAME, ttl=int(TTL)).run(work)


async def run_asyncio() -> None:
    async def work(shard: lockstep.Shard) -> None:
        log(shard, "start")
        await ls.kv.put(f"offsets/{shard.number}", str(shard.token), if_held=shard)
        try:
            while True:
                log(shard, "work")
                await asyncio.sleep(0.1)
        finally:
            await asyncio.sleep(0.3)
            log(shard, "stop")

    async with lockstep.aio.connect() as ls:
        worker = asyncio.create_task(ls.shards("orders", 64, worker=NAME, ttl=int(TTL)).run(work))
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, worker.cancel)
        await worker


if STYLE == "threads":
    run_threads()
else:
    asyncio.run(run_asyncio())
