"""The driver of the Python client. clients/conformance/README.md describes the protocol."""

import atexit
import contextlib
import json
import queue
import sys
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

import driver_ways
import lockstep
from driver_base import ClientBase, Json, data, describe, describe_value, set_up, write
from driver_task import SIGNAL_ERRORS, Task

clients = {}
# The commands for the main thread. An empty one ends the script, and None the process.
commands = queue.SimpleQueue[Json | None]()


def start(target, *arguments):
    threading.Thread(target=target, args=arguments, daemon=True).start()


class DrivenClient(ClientBase):
    def __init__(self, command):
        super().__init__(command)
        self.ls = lockstep.Client(self.settings)
        self.limit_sockets(self.ls)
        self.tasks = {}
        self.cancels = defaultdict(threading.Event)
        self.work_finished = threading.Event()
        self.closed = threading.Event()

    def do_close(self, command):
        self.closed.set()
        self.work_finished.set()
        self.ls.close()

    def do_use(self, command: Json) -> Json:
        return self.task(command).run(command)

    def do_inspect(self, command: Json) -> Json:
        return self.task(command).inspect()

    def do_leave(self, command: Json) -> None:
        self.task(command).leaves.put(True)

    def do_interrupt(self, command: Json) -> None:
        self.task(command).interrupt()

    def task(self, command: Json) -> Task:
        return self.tasks.setdefault(command["handle"], Task(self, command["handle"]))

    def do_acquire(self, command):
        grant = self.acquire(command)
        self.observe(command["handle"], grant, command.get("block_callbacks"))
        return {"state": grant.state.value}

    def acquire(self, command: Json) -> lockstep.Grant:
        return self.start_acquire(self.ls, command, cancel=self.cancels[command["handle"]])

    def do_crowd(self, command: Json) -> None:
        def wait() -> None:
            with contextlib.suppress(lockstep.LockstepError):
                self.start_acquire(self.ls, command).release()

        threads = [threading.Thread(target=wait, daemon=True) for _ in range(command["count"])]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()

    def do_release(self, command):
        self.report(command["handle"], "stopped")
        self.grants[command["handle"]].release()

    def do_lead(self, command):
        handle = command["handle"]

        def work(grant):
            self.observe(handle, grant, block_callbacks=False)
            while not self.work_finished.is_set():
                if grant.stop.wait(0.05):
                    self.report(handle, "interrupted")
                    self.work_finished.wait()
            self.report(handle, "stopped")

        name, ttl, cancel = command["name"], command["ttl_ms"] / 1000, self.cancels[handle]
        if command["kind"] == "lock":
            with self.ls.lock(name, ttl=ttl, cancel=cancel) as grant:
                work(grant)
        else:
            self.ls.election(name, ttl=ttl).run(work, cancel=cancel)

    def do_shards(self, command: Json) -> Json:
        def task(shard: lockstep.Shard) -> None:
            with self.shard_task(command, shard) as works:
                if not works:
                    return
                shard.stop.wait()
                self.report_shard(command, "shard_interrupted", shard)
                if command.get("hold"):
                    self.work_finished.wait()
                time.sleep(command.get("stop_ms", 0) / 1000)

        self.shard_group(self.ls, command).run(task, cancel=self.cancels[command["handle"]])
        return {"error": "cancelled"}

    def do_drain(self, command: Json) -> Json:
        group, workers = self.ls.shards(command["name"]), command["workers"]
        if "wait_ms" in command:
            return {"drained": group.drain_and_wait(*workers, wait=command["wait_ms"] / 1000)}
        return {"owned": group.drain(*workers)}

    def do_cancel_drain(self, command: Json) -> None:
        self.ls.shards(command["name"]).cancel_drain(*command["workers"])

    def do_finish_work(self, command):
        self.work_finished.set()

    def do_cancel(self, command):
        self.cancels[command["handle"]].set()

    def do_put(self, command):
        self.ls.kv.put(data(command, "key"), data(command, "value"))

    def do_put_many(self, command):
        count = command["count"]
        with ThreadPoolExecutor(count) as threads:
            list(threads.map(lambda i: self.ls.kv.put(command["key"], str(i)), range(count)))

    def do_get(self, command):
        return describe_value(self.ls.kv.get(data(command, "key")))

    def do_add(self, command):
        return {"value": self.ls.kv.add(command["key"], command["delta"])}

    def do_watch(self, command):
        watch = self.ls.watch(command["prefix"], prefix=True, initial=True)
        start(self.forward, command["handle"], watch)

    def forward(self, handle, watch):
        for event in watch:
            self.report_watch_event(handle, event)

    def observe(self, handle, grant, block_callbacks):
        self.follow(handle, grant, self.closed.wait if block_callbacks else None)


def serve(command):
    result = None
    try:
        if command["do"] == "ping":
            result = {"signals": True, "shards": True, "move": True, "ways": True}
        elif command["do"] == "unused_ways":
            result = driver_ways.compare(lockstep, command["tasks"], is_async=False)
        elif command["do"] == "exit":
            commands.put({})
        elif command["do"] == "connect":
            clients[command["client"]] = DrivenClient(command)
        else:
            result = getattr(clients[command["client"]], f"do_{command['do']}")(command)
    except lockstep.LockstepError as error:
        result = describe(error)
    except Exception as error:
        result = {"error": repr(error)}
    write({"id": command["id"], **(result or {})})


def read_commands() -> None:
    for line in sys.stdin.buffer:
        command = json.loads(line)
        if command.get("by") in SIGNAL_ERRORS:
            commands.put(command)
        else:
            start(serve, command)
    commands.put(None)


def serve_on_main_thread() -> None:
    """Python runs signal handlers only there. After `exit`, it goes on while Python exits."""
    while command := commands.get():
        serve(command)
    if command is not None:
        atexit.register(serve_on_main_thread)


if __name__ == "__main__":
    set_up()
    start(read_commands)
    serve_on_main_thread()
