"""The driver of the Python client. clients/conformance/README.md describes the protocol."""

import base64
import contextlib
import dataclasses
import json
import sys
import threading
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

import lockstep
from lockstep._clock import system_clock
from lockstep._settings import read_settings

output_lock = threading.Lock()
clients = {}


def write(message):
    with output_lock:
        print(json.dumps(message), flush=True)


def boot_ms():
    return time.clock_gettime(time.CLOCK_BOOTTIME) * 1000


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
        self.cancels = defaultdict(threading.Event)
        self.work_finished = threading.Event()
        self.closed = threading.Event()
        clock = system_clock()
        settings = read_settings(
            {},
            command["endpoints"],
            command.get("certificates"),
            timeout=command["timeout_ms"] / 1000,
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

    def do_acquire(self, command):
        name, ttl = command["name"], command["ttl_ms"] / 1000
        waiting = {
            "wait": command.get("wait_ms", 0) / 1000,
            "cancel": self.cancels[command["handle"]],
        }
        grant = {
            "lock": lambda: self.ls.lock(name, ttl=ttl, **waiting),
            "semaphore": lambda: self.ls.semaphore(name, limit=1, ttl=ttl, **waiting),
            "election": lambda: self.ls.election(name, ttl=ttl).campaign(**waiting),
            "once": lambda: self.ls.once(name, every=86_400, ttl=ttl),
        }[command["kind"]]()
        self.observe(command["handle"], grant, command.get("block_callbacks"))
        return {"state": grant.state.value}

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
        self.report(handle, event, at_ms=int(now), deadline_ms=int(now + left))

    def report(self, handle, event, **fields):
        source = {"client": self.name, "handle": handle}
        write({**source, "event": event, "at_ms": int(boot_ms()), **fields})


def serve(command):
    result = None
    try:
        if command["do"] == "connect":
            clients[command["client"]] = DrivenClient(command)
        else:
            result = getattr(clients[command["client"]], f"do_{command['do']}")(command)
    except lockstep.LockstepError as error:
        code = "busy" if isinstance(error, lockstep.BusyError) else error.code
        result = {"error": code, "outcome": error.outcome, "detail": error.message}
    except Exception as error:
        result = {"error": repr(error)}
    write({"id": command["id"], **(result or {})})


if __name__ == "__main__":
    for line in sys.stdin.buffer:
        start(serve, json.loads(line))
