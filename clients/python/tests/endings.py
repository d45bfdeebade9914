"""The Python programs of the table of endings. EndingsIT describes their arguments and lines."""

import asyncio
import os
import signal
import sys
import threading
import time
from typing import Any

import lockstep
import lockstep.aio

STYLE, FORM, ENDING, NAME, TTL = sys.argv[1:]
OPTIONS: dict[str, Any] = {"ttl": int(TTL), **({"max_hold": 3} if ENDING == "max-hold" else {})}
has_worked = threading.Event()


def say(line: str) -> None:
    os.write(1, f"{line}\n".encode())


def begin() -> bool:
    """Returns whether the work must wait until it is told to stop."""
    if has_worked.is_set():
        say("again")
        return False
    has_worked.set()
    say("working")
    if ENDING in ("return", "exception"):
        say("ended")
    if ENDING == "exception":
        raise KeyError
    return ENDING != "return"


def acquire(client: Any) -> Any:
    match FORM:
        case "semaphore.with":
            return client.semaphore(NAME, limit=1, **OPTIONS)
        case "election.with":
            return client.election(NAME, **OPTIONS).campaign()
        case "once.with":
            return client.once(NAME, period="p", **OPTIONS)
        case "lock.mutex" | "lock.decorator":
            return client.mutex(NAME, **OPTIONS)
    return client.lock(NAME, **OPTIONS)


def run_blocking(client: lockstep.Client) -> None:
    def exit_now() -> None:
        say("told on_doubt")
        client.close()
        os._exit(3)

    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt if ENDING == "cancel" else TimeoutError

    def work(grant: lockstep.Grant) -> None:
        if not begin():
            return
        if ENDING == "exit":
            grant.on_doubt(exit_now)
            threading.Event().wait()
        told = "exception"
        try:
            if ENDING in ("cancel", "timeout"):
                signal.alarm(1)
            if ENDING == "close":
                threading.Thread(target=client.close).start()
            while not grant.stop.wait(0.05):
                pass
            told = "stop"
        finally:
            say(f"told {told}")
            time.sleep(1)  # The work cleans up.
            say("ended")

    signal.signal(signal.SIGALRM, interrupt)
    signal.signal(signal.SIGTERM, lambda *_: client.close())
    if FORM == "election.run":
        client.election(NAME, **OPTIONS).run(work)
        return
    held = acquire(client)
    if FORM == "lock.decorator":
        held(lambda: work(held.grant))()
    elif FORM == "lock.release":
        try:
            work(held)
        finally:
            held.release()
    elif FORM == "lock.nested":
        with held, client.lock(f"{NAME}/inner", ttl=3600):
            work(held)
    else:
        with held as grant:
            work(grant)


async def run_asyncio() -> None:
    client, tasks = lockstep.aio.connect(), []

    def close() -> None:
        tasks.append(asyncio.ensure_future(client.close()))

    async def exit_now() -> None:
        await client.close()
        os._exit(3)

    async def work(grant: lockstep.aio.Grant) -> None:
        if not begin():
            return
        if ENDING == "exit":
            grant.on_doubt(exit_now)
        if ENDING == "close":
            close()
        if ENDING == "cancel":
            tasks[0].cancel()
        try:
            await asyncio.Event().wait()
        finally:
            say("told cancellation")
            await asyncio.sleep(3600 if ENDING == "exit" else 1)  # The work cleans up.
            say("ended")

    async def hold() -> None:
        if FORM == "election.run":
            await client.election(NAME, **OPTIONS).run(work)
            return
        held = acquire(client)
        if FORM == "lock.decorator":
            await held(lambda: work(held.grant))()
        elif FORM == "lock.nested":
            async with held as grant, client.lock(f"{NAME}/inner", ttl=3600):
                await work(grant)
        else:
            async with held as grant:
                await work(grant)

    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, close)
    tasks.append(asyncio.ensure_future(hold()))
    while not (has_worked.is_set() or tasks[0].done()):
        await asyncio.sleep(0.05)
    await asyncio.wait_for(tasks[0], 0.01 if ENDING == "timeout" else None)


try:
    if STYLE == "asyncio":
        asyncio.run(run_asyncio())
    else:
        run_blocking(lockstep.connect())
    say("caller ok")
except BaseException as error:
    say(f"caller {getattr(error, 'code', type(error).__name__)}")
