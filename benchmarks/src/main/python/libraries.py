"""Measures Lockstep's Python clients, kazoo, or bare HTTP calls.

The class LibraryProcess describes the arguments, the input and the output.
"""

import asyncio
import http.client
import json
import sys
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, aclosing, closing
from functools import partial
from typing import Any

HOST = "127.0.0.1"
KEY = "bench/python"
WATCHED = "bench/watched"
WATCH = f"/v1/watch/{WATCHED}?from="
LINES = "application/x-ndjson"


def require(actual: object, expected: object) -> None:
    if actual != expected:
        raise AssertionError(f"{actual!r} instead of {expected!r}")


def urls(ports: list[int]) -> list[str]:
    return [f"http://{HOST}:{port}" for port in ports]


class Threads:
    """Lockstep's client for threads."""

    def __init__(self, ports: list[int], cleanup: ExitStack) -> None:
        import lockstep

        self.client = cleanup.enter_context(lockstep.connect(urls(ports)))

    def lock(self, name: str) -> Callable[[], Any]:
        return lambda: self.client.lock(name, wait=30)

    def revisions(self, first: int) -> Iterator[int]:
        with self.client.watch(WATCHED, from_revision=first) as watch:
            for event in watch:
                yield event.revision


class Kazoo:
    def __init__(self, ports: list[int], cleanup: ExitStack) -> None:
        from kazoo.client import KazooClient  # type: ignore

        self.client = KazooClient(",".join(f"{HOST}:{port}" for port in ports))
        self.client.start()
        cleanup.callback(self.client.stop)

    def lock(self, name: str) -> Callable[[], Any]:
        lock = self.client.Lock(f"/locks/{name}")
        return lambda: lock


class Bare:
    """A stream of the standard library, with each line parsed."""

    def __init__(self, ports: list[int], cleanup: ExitStack) -> None:
        self.port = ports[0]

    def revisions(self, first: int) -> Iterator[int]:
        with closing(http.client.HTTPConnection(HOST, self.port)) as connection:
            connection.request("GET", f"{WATCH}{first}", headers={"Accept": LINES})
            for line in connection.getresponse():
                frame = json.loads(line)
                if "events" in frame:
                    yield frame["revision"]


class Asyncio:
    """Lockstep's client for asyncio."""

    async def open(self, ports: list[int]) -> None:
        import lockstep.aio

        self.client = lockstep.aio.connect(urls(ports))

    async def close(self) -> None:
        await self.client.close()

    async def get(self) -> Any:
        return (await self.client.kv.get(KEY)).text

    async def put(self, value: str) -> None:
        await self.client.kv.put(KEY, value)

    async def lock(self) -> None:
        async with self.client.lock("asyncio", wait=30):
            pass

    async def revisions(self, first: int) -> AsyncIterator[int]:
        async with self.client.watch(WATCHED, from_revision=first) as watch:
            async for event in watch:
                yield event.revision


class BareAsyncio:
    """HTTP on the streams of asyncio, with each response parsed."""

    async def open(self, ports: list[int]) -> None:
        self.port = ports[0]
        self.writer: Any = None

    async def close(self) -> None:
        if self.writer:
            self.writer.close()

    async def call(self, request: str, body: str = "") -> Any:
        if not self.writer:  # A node closes a connection that does not send its first request.
            self.reader, self.writer = await asyncio.open_connection(HOST, self.port)
        head = f"{request} HTTP/1.1\r\nHost: {HOST}\r\nContent-Length: {len(body)}\r\n\r\n"
        self.writer.write((head + body).encode())
        response = (await self.reader.readuntil(b"\r\n\r\n")).lower()
        require(response[:10], b"http/1.1 2")
        length = int(response.split(b"content-length:")[1].split()[0])
        return json.loads(await self.reader.readexactly(length))

    async def get(self) -> Any:
        return (await self.call(f"GET /v1/kv/{KEY}"))["value"]

    async def put(self, value: str) -> None:
        await self.call(f"PUT /v1/kv/{KEY}", value)

    async def lock(self) -> None:
        grant = await self.call("POST /v1/locks/asyncio:acquire", '{"ttl":"60s","wait":"30s"}')
        await self.call("POST /v1/locks/asyncio:release", json.dumps({"token": grant["token"]}))

    async def revisions(self, first: int) -> AsyncIterator[int]:
        reader, writer = await asyncio.open_connection(HOST, self.port)
        with closing(writer):
            head = f"GET {WATCH}{first} HTTP/1.1\r\nHost: {HOST}\r\nAccept: {LINES}\r\n\r\n"
            writer.write(head.encode())
            await reader.readuntil(b"\r\n\r\n")
            rest = b""
            while size := int(await reader.readline(), 16):
                *lines, rest = (rest + (await reader.readexactly(size + 2))[:-2]).split(b"\n")
                for frame in map(json.loads, lines):
                    if "events" in frame:
                        yield frame["revision"]


def repeat(operation: Callable[[], None], end: float) -> list[float]:
    latencies: list[float] = []
    while (begin := time.perf_counter()) < end:
        operation()
        latencies.append(time.perf_counter() - begin)
    return latencies


def turn_of_threads(library: Any, end: float, work: str, sizes: list[int]) -> list[float]:
    def cycle(acquire: Callable[[], Any]) -> None:
        with acquire():
            pass

    def watch(first: int, count: int) -> None:
        with closing(library.revisions(first)) as revisions:
            for expected in range(first, first + count):
                require(next(revisions), expected)

    if work == "watch":
        return repeat(partial(watch, *sizes), end)
    threads, locks = sizes
    cycles = [partial(cycle, library.lock(f"python-{i % locks}")) for i in range(threads)]
    with ThreadPoolExecutor(threads) as pool:
        return [each for turn in pool.map(partial(repeat, end=end), cycles) for each in turn]


async def turn_of_task(library: Any, end: float, work: str, sizes: list[int]) -> list[float]:
    async def get() -> None:
        require(await library.get(), value)

    async def watch(first: int, count: int) -> None:
        async with aclosing(library.revisions(first)) as revisions:
            for expected in range(first, first + count):
                require(await anext(revisions), expected)

    value = "x" * sizes[0] if work in ("get", "put") else ""
    if work == "get":
        await library.put(value)
    operations: dict[str, Callable[[], Awaitable[None]]] = {
        "get": get,
        "put": partial(library.put, value),
        "lock": library.lock,
        "watch": partial(watch, *sizes),
    }
    latencies: list[float] = []
    while (begin := time.perf_counter()) < end:
        await operations[work]()
        latencies.append(time.perf_counter() - begin)
    if work == "put":
        await get()
    return latencies


def connect(name: str, ports: list[int], cleanup: ExitStack) -> Callable[..., list[float]]:
    """Returns the function that runs a turn."""
    if for_threads := {"python": Threads, "bare-python": Bare, "kazoo": Kazoo}.get(name):
        return partial(turn_of_threads, for_threads(ports, cleanup))
    library: Any = {"asyncio": Asyncio, "bare-asyncio": BareAsyncio}[name]()
    run = cleanup.enter_context(closing(asyncio.new_event_loop())).run_until_complete
    run(library.open(ports))
    cleanup.callback(lambda: run(library.close()))
    return lambda *turn: run(turn_of_task(library, *turn))


def main(name: str, ports: str) -> None:
    with ExitStack() as cleanup:
        turn = connect(name, [int(port) for port in ports.split(",")], cleanup)
        for line in sys.stdin:
            seconds, work, *sizes = line.split()
            latencies = turn(time.perf_counter() + int(seconds), work, [int(n) for n in sizes])
            print(" ".join(str(round(each * 1e6)) for each in latencies), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
