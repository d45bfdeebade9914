"""The driver of lockstep.aio. It runs each command as a task of one event loop."""

import asyncio
import atexit
import contextlib
import inspect
import json
import sys
import threading
from collections import defaultdict

import driver_ways
import lockstep
import lockstep.aio
from driver_base import (
    CallbackError,
    ClientBase,
    Json,
    boot_ms,
    data,
    describe,
    describe_value,
    set_up,
    write,
)


class DrivenClient(ClientBase):
    def __init__(self, command: Json) -> None:
        super().__init__(command)
        self.ls = lockstep.aio.Client(self.settings)
        self.limit_sockets(self.ls._blocking)
        self.uses: dict[str, Use] = {}
        self.waits: dict[str, asyncio.Future[asyncio.Task]] = defaultdict(asyncio.Future)
        self.work_finished = asyncio.Event()
        self.closed = asyncio.Event()

    async def do_close(self, command: Json) -> None:
        self.closed.set()
        self.work_finished.set()
        await self.ls.close()

    async def do_use(self, command: Json) -> Json:
        return await self.use(command).run(command)

    def do_inspect(self, command: Json) -> Json:
        use = self.use(command)
        return {"state": use.grant.state.value, "block": use.running_block}

    def do_leave(self, command: Json) -> None:
        self.use(command).leaves.put_nowait(True)

    async def do_interrupt(self, command: Json) -> None:
        await self.use(command).interrupt()

    def use(self, command: Json) -> "Use":
        return self.uses.setdefault(command["handle"], Use(self, command["handle"]))

    async def do_acquire(self, command: Json) -> Json:
        self.allow_cancel(command)
        grant = await self.start_acquire(self.ls, command)
        block = self.closed.wait if command.get("block_callbacks") else None
        self.follow(command["handle"], grant, block)
        return {"state": grant.state.value}

    async def do_crowd(self, command: Json) -> None:
        async def wait() -> None:
            with contextlib.suppress(lockstep.LockstepError):
                await (await self.start_acquire(self.ls, command)).release()

        await asyncio.gather(*(wait() for _ in range(command["count"])))

    async def do_release(self, command: Json) -> None:
        self.report(command["handle"], "stopped")
        await self.grants[command["handle"]].release()

    async def do_lead(self, command: Json) -> None:
        handle = command["handle"]

        async def work(grant: lockstep.aio.Grant) -> None:
            self.follow(handle, grant, None)
            try:
                await self.work_finished.wait()
            except asyncio.CancelledError:
                self.report(handle, "interrupted")
                while not self.work_finished.is_set():  # A loss cancels the work again.
                    with contextlib.suppress(asyncio.CancelledError):
                        await self.work_finished.wait()
                raise
            finally:
                self.report(handle, "stopped")

        self.allow_cancel(command)
        name, ttl = command["name"], command["ttl_ms"] / 1000
        if command["kind"] == "lock":
            async with self.ls.lock(name, ttl=ttl) as grant:
                await work(grant)
        else:
            await self.ls.election(name, ttl=ttl).run(work)

    async def do_shards(self, command: Json) -> None:
        async def task(shard: lockstep.Shard) -> None:
            with self.shard_task(command, shard) as works:
                if not works:
                    return
                with contextlib.suppress(asyncio.CancelledError):
                    await asyncio.Future()
                self.report_shard(command, "shard_interrupted", shard)
                stopping = asyncio.create_task(stop())
                while not stopping.done():  # Doubt cancels the task again.
                    with contextlib.suppress(asyncio.CancelledError):
                        await asyncio.wait([stopping])

        async def stop() -> None:
            if command.get("hold"):
                await self.work_finished.wait()
            await asyncio.sleep(command.get("stop_ms", 0) / 1000)

        self.allow_cancel(command)
        await self.shard_group(self.ls, command).run(task)

    async def do_drain(self, command: Json) -> Json:
        group, workers = self.ls.shards(command["name"]), command["workers"]
        if "wait_ms" in command:
            return {"drained": await group.drain_and_wait(*workers, wait=command["wait_ms"] / 1000)}
        return {"owned": await group.drain(*workers)}

    async def do_cancel_drain(self, command: Json) -> None:
        await self.ls.shards(command["name"]).cancel_drain(*command["workers"])

    def do_finish_work(self, command: Json) -> None:
        self.work_finished.set()

    def allow_cancel(self, command: Json) -> None:
        if self.waits[command["handle"]].done():
            del self.waits[command["handle"]]
        self.waits[command["handle"]].set_result(asyncio.current_task())

    async def do_cancel(self, command: Json) -> None:
        (await self.waits[command["handle"]]).cancel()

    async def do_put(self, command: Json) -> None:
        await self.ls.kv.put(data(command, "key"), data(command, "value"))

    async def do_put_many(self, command: Json) -> None:
        values = map(str, range(command["count"]))
        await asyncio.gather(*(self.ls.kv.put(command["key"], value) for value in values))

    async def do_get(self, command: Json) -> Json:
        return describe_value(await self.ls.kv.get(data(command, "key")))

    async def do_add(self, command: Json) -> Json:
        return {"value": await self.ls.kv.add(command["key"], command["delta"])}

    async def do_watch(self, command: Json) -> None:
        watch = await self.ls.watch(command["prefix"], prefix=True, initial=True)

        async def forward() -> None:
            async for event in watch:
                self.report_watch_event(command["handle"], event)

        start(forward())


class Use:
    """The command `use`. Each kind of interrupt is a cancellation of its task."""

    def __init__(self, client: DrivenClient, handle: str) -> None:
        self.leaves = asyncio.Queue[bool]()
        self.grant: lockstep.aio.Grant | None = None
        self.running_block = self._blocks = 0
        self._client = client
        self._handle = handle
        self._task = asyncio.Future[asyncio.Task]()
        self._result: Json = {"raised": []}
        self._command: Json = {}

    async def run(self, command: Json) -> Json:
        self._task.set_result(asyncio.current_task())
        self._command = command
        try:
            await self._use_once(command)
            await self._use_again(command.get("again"))
        except (asyncio.CancelledError, BlockError) as error:
            self._result.update(error="own", caught=[type(error).__name__])
        return {"ended_ms": int(boot_ms()), **self._result}

    async def interrupt(self) -> None:
        if (await self._task).cancel():
            self._result["raised"] = ["CancelledError"]

    async def _use_once(self, command: Json) -> None:
        try:
            if command["kind"] == "counter":
                self._result["value"] = await self._client.ls.kv.add(command["name"], 1)
                return
            self._result["way"] = driver_ways.choose(command, is_async=True)
            await self._use(self._result["way"], command)
        except lockstep.LockstepError as error:
            self._result.update(describe(error), ended_ms=int(boot_ms()))

    async def _use(self, way: str, command: Json) -> None:
        ls = self._client.ls
        if way == "Election.run":
            self._result["quiet_release"] = True
            await ls.election(command["name"], ttl=command["ttl_ms"] / 1000).run(self._work_under)
        elif way == "Mutex.__call__":
            mutex = self._client.mutex(ls, command)
            await mutex(lambda: self._work_under(mutex.grant))()
        elif way == "Mutex.__aenter__":
            async with self._client.mutex(ls, command) as grant:
                await self._work_under(grant)
        else:
            async with self._client.start_acquire(ls, command) as grant:
                self._follow(grant)
                await self._block(command["block"])

    def _follow(self, grant: lockstep.aio.Grant) -> None:
        self.grant = grant
        self._result["token"] = grant.token
        self._client.follow(self._handle, grant, None)
        fault = self._command.get("callbacks", "")
        self._client.add_faulty_callbacks(grant, fault, self._client.closed.wait)

    async def _work_under(self, grant: lockstep.aio.Grant) -> None:
        """Skips a later term of a leader."""
        if self.grant is None:
            self._follow(grant)
            await self._work("held")

    async def _block(self, ending: str) -> None:
        if ending == "nest":
            with contextlib.suppress(lockstep.LockstepError, RuntimeError):
                async with self.grant:
                    await self._work("held")
        await self._work("held")
        if ending == "throw":
            self._result["raised"] = ["BlockError"]
            raise BlockError
        if ending == "release":
            await self.grant.release()
        else:
            self._result["work_done"] = True

    async def _use_again(self, how: str | None) -> None:
        if self.grant is None:
            return
        with contextlib.suppress(lockstep.LockstepError, RuntimeError):
            if how == "release":
                await self.grant.release()
            elif how == "enter":
                before = self.grant.state.value
                async with self.grant:
                    await self._work(before)

    async def _work(self, state_before: str) -> None:
        self.running_block = self._blocks = self._blocks + 1
        try:
            fields = {"block": self._blocks, "before": state_before, "stops": True}
            self._client.report(self._handle, "entered", **fields)
            for _ in range(self._command.get("swallow", 0)):
                with contextlib.suppress(asyncio.CancelledError):
                    await self.leaves.get()
                    return
            await self.leaves.get()
        finally:
            self.running_block = 0


class BlockError(Exception):
    """The program's own exception."""


clients: dict[str, DrivenClient] = {}
tasks: set[asyncio.Task] = set()
loop = asyncio.new_event_loop()


def start(coroutine) -> None:
    task = asyncio.create_task(coroutine)
    tasks.add(task)
    task.add_done_callback(tasks.discard)


async def serve(command: Json) -> None:
    result = None
    try:
        if command["do"] == "ping":
            result = {
                "signals": False,
                "own_process": True,
                "shards": True,
                "move": True,
                "ways": True,
            }
        elif command["do"] == "unused_ways":
            result = driver_ways.compare(lockstep.aio, command["tasks"], is_async=True)
        elif command["do"] == "exit":
            atexit.register(loop.run_forever)  # All further commands run while Python exits.
            loop.stop()
        elif command["do"] == "connect":
            clients[command["client"]] = DrivenClient(command)
        else:
            result = getattr(clients[command["client"]], f"do_{command['do']}")(command)
            if inspect.isawaitable(result):
                result = await result
    except lockstep.LockstepError as error:
        result = describe(error)
    except asyncio.CancelledError:
        result = {"error": "cancelled"}
    except Exception as error:
        result = {"error": repr(error)}
    write({"id": command["id"], **(result or {})})


def read_commands() -> None:
    for line in sys.stdin.buffer:
        loop.call_soon_threadsafe(start, serve(json.loads(line)))
    loop.call_soon_threadsafe(loop.stop)


def report_failure(_: object, context: Json) -> None:
    if not isinstance(context.get("exception"), CallbackError):
        loop.default_exception_handler(context)


if __name__ == "__main__":
    set_up()
    loop.set_exception_handler(report_failure)
    threading.Thread(target=read_commands, daemon=True).start()
    loop.run_forever()
