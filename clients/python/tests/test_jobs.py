"""The runs of jobs, and a replica that takes over."""

import asyncio
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from unittest import mock

import lockstep.aio
from lockstep._once import period_at
from support import BOUND, NodeTestCase, node_url, send


class JobsTest(NodeTestCase):
    def results(self):
        runs = send("GET", f"/v1/jobs/{self.name}")["runs"]
        return [(run["result"], run.get("result_detail")) for run in reversed(runs)]

    def test_block_reports_its_end_without_a_message(self):
        with self.assertRaises(KeyError), self.ls.lock(self.name, job=3600):
            raise KeyError("secret")
        with self.ls.lock(self.name, max_hold=100, ttl=1000):
            self.jumped += 101
        self.ls.lock(self.name).release()
        expected = [("failure", "KeyError"), ("stopped", "max-hold"), ("unknown", None)]
        self.assertEqual(expected, self.results())

    def test_exit_inside_a_block_is_a_success_only_after_complete(self):
        with self.assertRaises(SystemExit), self.ls.once(self.name, period="p"):
            sys.exit(0)
        with self.assertRaises(SystemExit), self.ls.once(self.name, period="p") as claim:
            claim.complete()
            sys.exit(0)
        self.assertEqual([("stopped", "exit"), ("success", None)], self.results())

    def test_later_period_is_busy_while_an_earlier_run_goes_on(self):
        with self.ls.once(self.name, every=1):
            with self.assert_code("period-running"):
                self.ls.once(self.name, every=1.001)  # Another length gives another period.
            self.ls.once(self.name, every=1, period="p").complete()

    def test_host_whose_clock_is_ahead_gets_the_present_period(self):
        year = 366 * 86_400
        ahead = SimpleNamespace(time=lambda: time.time() + year)
        with mock.patch("lockstep._client.time", ahead):
            claim = self.ls.once(self.name, every=year)
        claim.complete()
        self.assertEqual(period_at(time.time(), year), claim.period)
        with self.assert_code("period-done"):
            self.ls.once(self.name, every=year)

    def test_waiting_replica_takes_over_only_after_a_failure(self):
        async def replica(wait):
            async with (
                lockstep.aio.connect(node_url()) as ls,
                ls.once(self.name, period="p", wait=wait),
            ):
                pass

        with ThreadPoolExecutor() as pool:
            with self.assertRaises(KeyError), self.ls.once(self.name, period="p"):
                waiting = pool.submit(asyncio.run, replica(BOUND))
                with self.assert_code("period-running"):
                    asyncio.run(replica(0.3))
                raise KeyError
            waiting.result()
        with self.assert_code("period-done"):
            self.ls.once(self.name, period="p", wait=BOUND)
        self.assertEqual([("failure", "KeyError"), ("success", None)], self.results())
