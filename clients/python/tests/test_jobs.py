"""The runs of jobs, and a replica that takes over."""

import asyncio
import sys
from concurrent.futures import ThreadPoolExecutor

import lockstep.aio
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
