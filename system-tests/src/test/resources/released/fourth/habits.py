"""Ordinary programs for the client of 0.4.0. The argument is a prefix for their names."""

import asyncio
import contextlib
import http.server
import json
import logging.handlers
import os
import re
import sys
import threading
import time
from http.client import HTTPConnection
from urllib.parse import parse_qsl, urlsplit

import lockstep
import lockstep.aio

BOUND = 60
prefix = sys.argv[1]
log = logging.handlers.BufferingHandler(10_000)
logging.getLogger("lockstep").addHandler(log)


def until(condition):
    end = time.monotonic() + BOUND
    while not condition():
        assert time.monotonic() < end
        time.sleep(0.05)


def send(method, target):
    node = urlsplit(os.environ["LOCKSTEP_ENDPOINTS"]).netloc
    with contextlib.closing(HTTPConnection(node)) as connection:
        connection.request(method, target, headers={"Idempotency-Key": os.urandom(8).hex()})
        response = connection.getresponse()
        assert response.status == 200
        return response.read().decode()


def start(function, *arguments, **options):
    def run():
        with contextlib.suppress(lockstep.LockstepError):
            function(*arguments, **options)

    threading.Thread(target=run, daemon=True).start()


def connect_to_mock(answer):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            request = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            status, body = answer(self.path, json.loads(request or "{}"))
            self.send_response_only(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Lockstep-Node", "n1")
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

        def do_POST(self):
            self.do_GET()

    class Server(http.server.ThreadingHTTPServer):
        request_queue_size = 512

    server = Server(("127.0.0.1", 0), Handler)
    start(server.serve_forever)
    return lockstep.connect(f"127.0.0.1:{server.server_port}", timeout=3 * BOUND)


async def clean_up_after_a_forced_release_runs_to_its_end():
    steps = []
    with contextlib.suppress(lockstep.GrantLostError):
        async with lockstep.aio.connect(timeout=BOUND) as ls, ls.lock(prefix + "child"):
            try:
                send("DELETE", f"/v1/locks/{prefix}child?force=true&reason=test")
                await asyncio.sleep(BOUND)
            finally:
                steps.append("terminate")
                await asyncio.sleep(1)
                steps.append("kill")
    assert steps == ["terminate", "kill"]


def guarded_function_returns_a_generator():
    with lockstep.connect(timeout=BOUND) as ls:

        @ls.mutex(prefix + "walk")
        def files():
            return os.walk(".")

        assert next(files())[0] == "."


async def guarded_function_with_an_endless_task_returns_or_logs_the_way_out():
    async with lockstep.aio.connect(timeout=BOUND) as ls:

        @ls.mutex(prefix + "endless")
        async def begin():
            return asyncio.create_task(asyncio.Event().wait())

        def is_logged():
            return any("in place of the decorator" in line.getMessage() for line in log.buffer)

        call = asyncio.create_task(begin())
        await asyncio.to_thread(until, lambda: call.done() or is_logged())
        assert call.result() if call.done() else call.cancel()
        await asyncio.wait([call])


def mock_refuses_without_an_outcome():
    answers = [(423, {"code": "lock-held"}), (404, {"code": "key-not-found"})]
    with connect_to_mock(lambda *_: answers.pop()) as ls:
        assert ls.kv.get("a") is None
        assert not ls.mutex("a").acquire(blocking=False)


def short_outage_moves_no_shard_and_no_reader_sees_a_password():
    def task(shard):
        if shard.worker == "broken" or len(failures) < 6:  # as in an outage of 5 s
            failures.append(shard)
            raise OSError("password=secret")
        recovered.set()
        shard.stop.wait()

    def history():
        return send("GET", f"/v1/changes/{prefix}group?kind=shard")

    failures, recovered = [], threading.Event()
    with lockstep.connect(timeout=BOUND) as ls:
        ls.shards(prefix + "group", 1).run(task, cancel=recovered)
        assert "acquired" in history() and "given_back" not in history()
        failures.clear()
        start(ls.shards(prefix + "group", 1, worker="broken").run, task)
        until(lambda: "given_back" in history() or len(failures) > 8)
        assert "secret" not in history()


def standby_for_300_locks_leaves_a_long_poll_to_another_lock():
    def answer(path, request):
        if path == "/v1/leases":
            times = dict.fromkeys(("ttl_ms", "renew_after_ms", "expires_in_ms"), 600_000)
            return 201, {"id": "1", **times}
        if ":acquire" in path and "lease" not in request:
            return 423, {"code": "lock-held", "outcome": "not_applied"}
        query = dict(parse_qsl(urlsplit(path).query))
        if wait := request.get("wait") or query.get("wait"):
            first_polls.setdefault(re.split("[/:?]", path)[3], wait)
        if wait not in (None, "1ms"):
            threading.Event().wait()
        return 202, {"ticket": "1", "revision": 1}

    first_polls, ls = {}, connect_to_mock(answer)
    for number in range(300):
        start(ls.lock, str(number), wait=600)
    for count in range(300):
        until(lambda count=count: len(first_polls) > count)
    start(ls.lock, "other", wait=600)
    until(lambda: "other" in first_polls)
    assert first_polls["other"] != "1ms"


if __name__ == "__main__":
    asyncio.run(clean_up_after_a_forced_release_runs_to_its_end())
    guarded_function_returns_a_generator()
    asyncio.run(guarded_function_with_an_endless_task_returns_or_logs_the_way_out())
    mock_refuses_without_an_outcome()
    short_outage_moves_no_shard_and_no_reader_sees_a_password()
    standby_for_300_locks_leaves_a_long_poll_to_another_lock()
    print("done")
