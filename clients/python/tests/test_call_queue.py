"""More calls at once than a client has connections for."""

import asyncio
import dataclasses
import itertools
import threading
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from unittest import mock

import lockstep
import lockstep.aio
from lockstep._request import Request
from lockstep._settings import read_settings
from lockstep._transport import CALLS_MAX
from proxy import Proxy
from support import BOUND, TTL, NodeTestCase, wait_until
from test_interrupts import Interruption

SLOW = Request("GET", "/v1/slow")


class CallQueueTest(NodeTestCase):
    """The first endpoint holds its responses to SLOW back."""

    def setUp(self):
        super().setUp()
        self.first, self.second = Proxy(self), Proxy(self)
        self.respond, self.response = threading.Event(), (200, b"{}")
        self.first.intercept = self.hold_back
        self.second.intercept = lambda _: (200, b"{}")
        self.client = self.connect([self.first.url, self.second.url])
        self.api = self.client._api
        self.slots = self.api.slots_for(SLOW)
        self.threads = ThreadPoolExecutor(3 * CALLS_MAX)
        self.addCleanup(self.threads.shutdown)
        self.addCleanup(self.respond.set)

    def hold_back(self, line):
        if "slow" not in line:
            return (200, b"{}") if "/v1/poll" in line else None
        self.respond.wait(BOUND)
        return self.response

    def fill(self, queued, request=SLOW):
        calls = [self.threads.submit(self.api.call, request) for _ in range(CALLS_MAX + queued)]
        queue = self.api.slots_for(request)._queue
        wait_until(lambda: (self.first.count(SLOW.path), len(queue)) == (CALLS_MAX, queued))
        return calls

    def finish(self, calls):
        self.respond.set()
        for call in calls:
            call.result(BOUND)

    def test_further_calls_wait_for_one_of_64_connections(self):
        calls = self.fill(queued=2 * CALLS_MAX)
        self.assertEqual(CALLS_MAX, len(self.first.connections))
        self.finish(calls)

    def test_releases_have_64_connections_of_their_own(self):
        releases = self.fill(queued=10, request=dataclasses.replace(SLOW, purpose="release"))
        self.assertEqual(CALLS_MAX, len(self.first.connections))
        self.client.kv.put(self.name, "")
        self.finish(releases)

    def test_renewal_release_wait_watch_and_monitor_pass_the_queue(self):
        grant = self.client.lock(self.name, ttl=TTL)
        calls = self.fill(queued=1, request=dataclasses.replace(SLOW, timeout=10 * TTL))
        self.jumped += TTL / 2
        wait_until(lambda: self.first.count(":renew"))
        grant.release()
        self.api.call(dataclasses.replace(SLOW, path="/v1/poll", wait=1))
        self.api.open(Request("GET", "/v1/auth")).close()
        with self.client.on_connection_change(lambda _: None):
            wait_until(lambda: self.first.count("/readyz"))
        self.assertEqual(1, len(self.slots._queue))
        self.finish(calls)

    def test_timeout_in_the_queue_names_it_and_keeps_the_node(self):
        calls = self.fill(queued=0)
        with self.assert_code("unreachable", lockstep.UnavailableError) as raised:
            self.api.call(Request("PUT", f"/v1/kv/{self.name}", timeout=0.01))
        self.assertEqual("not_applied", raised.exception.outcome)
        self.assertIn("in the client's queue", raised.exception.message)
        self.finish(calls)
        self.client.kv.get(self.name)
        self.assertEqual([], self.second.requests)

    def test_cancellation_and_close_end_queued_calls(self):
        calls, cancel = self.fill(queued=10), threading.Event()
        call = self.threads.submit(self.api.call, Request("PUT", "/v1/a", cancelled=cancel.is_set))
        wait_until(lambda: len(self.slots._queue) == 11)
        cancel.set()
        error = call.exception(BOUND)
        self.assertEqual(("cancelled", "not_applied"), (error.code, error.outcome))
        self.client.close()
        self.assertEqual({"closed"}, {call.exception(BOUND).code for call in calls})
        self.assertEqual(CALLS_MAX, self.first.count("."))

    def test_queued_calls_follow_the_failover_of_the_calls_before_them(self):
        calls = self.fill(queued=10)
        self.response = (503, b'{"code":"no-leader","outcome":"not_applied"}')
        self.finish(calls)
        self.assertEqual(CALLS_MAX, self.first.count(SLOW.path))

    @mock.patch("lockstep._call.Call._retry", lambda *_: None)
    def test_interrupted_call_gives_its_slot_back(self):
        for place in itertools.count():
            interruption = Interruption(place, KeyboardInterrupt())
            interruption.run(partial(self.api.call, SLOW))
            self.assertEqual(set(), self.slots._holders, interruption.stack)
            if not interruption.stack:
                return

    def test_asyncio_call_that_waited_too_long_for_a_thread_sends_nothing(self):
        async def main():
            settings = read_settings({}, self.first.url, timeout=3 * BOUND)
            client = lockstep.aio.Client(
                dataclasses.replace(settings, clock=lambda: settings.clock() + self.jumped)
            )
            async with client:
                calls = asyncio.gather(
                    *(client.kv.put("slow", "") for _ in range(2 * CALLS_MAX)),
                    return_exceptions=True,
                )
                await asyncio.to_thread(wait_until, lambda: self.first.count(".") == CALLS_MAX)
                self.jumped += 3 * BOUND - 0.5
                self.respond.set()
                return await calls

        self.response = (200, b'{"revision":1}')
        late = asyncio.run(main())[CALLS_MAX:]
        self.assertEqual({True}, {"in the client's queue" in error.message for error in late})
        self.assertEqual(CALLS_MAX, len(self.first.connections))
