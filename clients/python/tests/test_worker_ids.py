"""The times that a holder of a worker id may use, on a real node."""

import asyncio
import threading
import time
from unittest import mock

import lockstep
import lockstep.aio
from support import BOUND, NodeTestCase, node_url

HOUR_MS = 3_600_000


class WorkerIdTest(NodeTestCase):
    def assert_checks_limits(self, worker):
        worker.check()
        worker.check(worker.min_timestamp_ms + 1)
        with self.assertRaisesRegex(lockstep.GrantLostError, "earlier holder"):
            worker.check(worker.min_timestamp_ms)
        with self.assertRaisesRegex(lockstep.GrantLostError, "above the limit"):
            worker.check(worker.min_timestamp_ms + HOUR_MS)
        ahead = mock.Mock(time_ns=lambda: time.time_ns() + HOUR_MS * 1_000_000)
        with (
            mock.patch("lockstep._ids.time", ahead),
            self.assertRaisesRegex(lockstep.GrantLostError, "above the limit"),
        ):
            worker.check()

    def test_check_accepts_only_the_times_of_this_holder(self):
        with self.ls.ids.worker_id(self.name, bits=1, ttl=600) as worker:
            self.assert_checks_limits(worker)

    def test_check_of_asyncio_accepts_the_same_times(self):
        async def main():
            async with (
                lockstep.aio.connect(node_url()) as ls,
                ls.ids.worker_id(self.name, bits=1, ttl=600) as worker,
            ):
                self.assert_checks_limits(worker)

        asyncio.run(main())

    def test_renewal_raises_the_limit(self):
        with self.ls.ids.worker_id(self.name, bits=1, ttl=6) as worker:
            renewed = threading.Event()
            first_limit = worker._timer.expiry.max_timestamp_ms
            worker.on_renewed(renewed.set)
            self.assertTrue(renewed.wait(BOUND))
            worker.check(first_limit + 1)

    def test_successor_begins_above_a_clock_that_was_ahead(self):
        with self.ls.ids.worker_id(self.name, bits=1, ttl=600):
            with self.ls.ids.worker_id(self.name, bits=1, ttl=600) as first:
                used = time.time_ns() // 1_000_000 + 3_000
                first.check(used)
            with self.ls.ids.worker_id(self.name, bits=1, ttl=600) as successor:
                self.assertEqual(first.number, successor.number)
                self.assertGreaterEqual(successor.min_timestamp_ms, used)
