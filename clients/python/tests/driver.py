"""The driver of the Python client. clients/conformance/README.md describes the protocol."""

import base64
import contextlib
import dataclasses
import json
import logging
import queue
import socket
import sys
import threading
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

import lockstep
from driver_lookups import Host, hosts, look_up
from driver_task import SIGNAL_ERRORS, Json, Task, boot_ms, describe
from lockstep._clock import system_clock
from lockstep._settings import read_settings

output_lock = threading.Lock()
clients = {}


def write(message):
    with output_lock:
        print(json.dumps(message), flush=True)


def start(target, *arguments):
    threading.Thread(target=target, args=arguments, daemon=True).start()


def data(command, field):
    return command[field] if field in command else base64.b64decode(command[f"{field}_base64"])


class DrivenClient:
    """Each method whose name begins with do_ performs a command, and returns its result."""

    def __init__(self, command):
        self.name = command["client"]
        self.jumped = 0
        self.grants = {}
        self.tasks = {}
        self.host = hosts[command.get("host")] = Host(command.get("addresses", []))
        self.cancels = defaultdict(threading.Event)
        self.work_finished = threading.Event()
        self.closed = threading.Event()
        clock = system_clock()
        settings = read_settings(
            {},
            command["endpoints"],
            command.get("certificates"),
            timeout=command["timeout_ms"] / 1000,
            token_file=command.get("token_file"),
        )
        self.ls = lockstep.Client(
            dataclasses.replace(settings, clock=lambda: clock() + self.jumped)
        )

    def do_close(self, command):
        self.closed.set()
        self.work_finished.set()
        self.ls.close()

    def do_jump_clock(self, command):
        grant = self.grants.get(command["handle"])
        self.jumped += command["ms"] / 1000
        return {"state": grant and grant.state.value}

    def do_look_ups(self, command: Json) -> None:
        self.host.failing = command.get("fail", False)
        self.host.delay = command.get("delay_ms", 0) / 1000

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
        name, ttl = command["name"], command["ttl_ms"] / 1000
        waiting = {
            "wait": command.get("wait_ms", 0) / 1000,
            "cancel": self.cancels[command["handle"]],
        }
        return {
            "lock": lambda: self.ls.lock(name, ttl=ttl, **waiting),
            "shared": lambda: self.ls.lock(name, ttl=ttl, shared=True, **waiting),
            "locks": lambda: self.ls.lock(name, f"{name}-2", ttl=ttl, **waiting),
            "semaphore": lambda: self.ls.semaphore(name, limit=1, ttl=ttl, **waiting),
            "election": lambda: self.ls.election(name, ttl=ttl).campaign(**waiting),
            "once": lambda: self.ls.once(name, period="p", ttl=ttl),
        }[command["kind"]]()

    def do_state(self, command):
        return {"state": self.grants[command["handle"]].state.value}

    def do_release(self, command):
        self.report(command["handle"], "stopped")
        self.grants[command["handle"]].release()

    def do_lead(self, command):
        handle = command["handle"]

        def work(leadership):
            self.observe(handle, leadership, block_callbacks=False)
            while not self.work_finished.is_set():
                if leadership.stop.wait(0.05):
                    self.report(handle, "interrupted")
                    self.work_finished.wait()
            self.report(handle, "stopped")

        election = self.ls.election(command["name"], ttl=command["ttl_ms"] / 1000)
        election.run(work, cancel=self.cancels[handle])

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
        item = self.ls.kv.get(data(command, "key"))
        result = {"value_base64": base64.b64encode(item.value).decode()}
        with contextlib.suppress(UnicodeDecodeError):
            result["value"] = item.text
        return result

    def do_add(self, command):
        return {"value": self.ls.kv.add(command["key"], command["delta"])}

    def do_watch(self, command):
        watch = self.ls.watch(command["prefix"], prefix=True, initial=True)
        start(self.forward, command["handle"], watch)

    def forward(self, handle, watch):
        for event in watch:
            match event:
                case lockstep.State(items=items):
                    self.report(handle, "state", keys=[item.key for item in items])
                case lockstep.Changes(changes=changes):
                    self.report(handle, "changes", keys=[change.key for change in changes])
                case lockstep.Reset():
                    self.report(handle, "reset")

    def observe(self, handle, grant, block_callbacks):
        def renewed():
            self.report_deadline(handle, "renewed", grant)
            if block_callbacks:
                self.closed.wait()

        def doubted():
            if grant.state is not lockstep.GrantState.LOST:
                self.report(handle, "doubt")

        self.grants[handle] = grant
        grant.on_renewed(renewed)
        self.report_deadline(handle, "held", grant)
        grant.on_doubt(doubted)
        grant.on_lost(lambda: self.report(handle, "lost"))

    def report_deadline(self, handle, event, grant):
        # A pause between the readings of the two clocks would falsify the deadline.
        while True:
            now, left = boot_ms(), grant.remaining * 1000
            if boot_ms() - now < 2:
                break
        # Reading `lease_id` would keep the client from using the lease again.
        times = {"at_ms": int(now), "deadline_ms": int(now + left)}
        self.report(handle, event, **times, lease=grant._acquired.lease_id)

    def report(self, handle, event, **fields):
        source = {"client": self.name, "handle": handle}
        write({**source, "event": event, "at_ms": int(boot_ms()), **fields})


def serve(command):
    result = None
    try:
        if command["do"] == "ping":
            result = {"signals": True}
        elif command["do"] == "connect":
            clients[command["client"]] = DrivenClient(command)
        else:
            result = getattr(clients[command["client"]], f"do_{command['do']}")(command)
    except lockstep.LockstepError as error:
        result = describe(error)
    except Exception as error:
        result = {"error": repr(error)}
    write({"id": command["id"], **(result or {})})


def read_commands(for_main_thread: queue.SimpleQueue[Json | None]) -> None:
    for line in sys.stdin.buffer:
        command = json.loads(line)
        if command.get("by") in SIGNAL_ERRORS:
            for_main_thread.put(command)
        else:
            start(serve, command)
    for_main_thread.put(None)


if __name__ == "__main__":
    socket.getaddrinfo = look_up
    # The faults cause many warnings, and a failure shows the requests anyway.
    logging.getLogger("lockstep").addHandler(logging.NullHandler())
    commands = queue.SimpleQueue[Json | None]()
    start(read_commands, commands)
    # Python runs signal handlers only on the main thread.
    while next_command := commands.get():
        serve(next_command)
