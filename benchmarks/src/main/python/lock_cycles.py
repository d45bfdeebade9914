"""Measures lock cycles through Lockstep's Python client or kazoo.

Arguments: the library, the addresses of the nodes, the number of threads and the number of locks.
Each line of the input starts a turn of that many seconds. The program then prints one line with the
latency of each cycle in microseconds. It ends at the end of the input, or at the first failure.
"""

import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack

# Returns the work of one thread: an acquire of the named lock, for use in a `with` statement.
Acquire = Callable[[], AbstractContextManager[object]]
Library = Callable[[str], Acquire]


def connect_lockstep(addresses: list[str], cleanup: ExitStack) -> Library:
    import lockstep

    client = cleanup.enter_context(lockstep.connect([f"http://{each}" for each in addresses]))
    return lambda name: lambda: client.lock(name, wait=30)


def connect_kazoo(addresses: list[str], cleanup: ExitStack) -> Library:
    from kazoo.client import KazooClient  # type: ignore

    client = KazooClient(",".join(addresses))
    client.start()
    cleanup.callback(client.stop)

    def reuse_lock(name: str) -> Acquire:
        lock = client.Lock(f"/locks/{name}")
        return lambda: lock

    return reuse_lock


def repeat(acquire: Acquire, end: float) -> list[int]:
    """Returns the latencies of the cycles that ended in time."""
    latencies: list[int] = []
    while True:
        begin = time.perf_counter()
        with acquire():
            pass
        now = time.perf_counter()
        if now >= end:
            return latencies
        latencies.append(round((now - begin) * 1e6))


def main(name: str, addresses: str, threads: int, locks: int) -> None:
    connect = {"lockstep": connect_lockstep, "kazoo": connect_kazoo}[name]
    with ExitStack() as cleanup, ThreadPoolExecutor(threads) as pool:
        library = connect(addresses.split(","), cleanup)
        acquires = [library(f"python-{i % locks}") for i in range(threads)]
        for seconds in sys.stdin:
            end = time.perf_counter() + int(seconds)
            turns = [pool.submit(repeat, acquire, end) for acquire in acquires]
            print(" ".join(str(each) for turn in turns for each in turn.result()), flush=True)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4]))
