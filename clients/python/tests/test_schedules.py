"""Jobs with a schedule, and named periods with an interval."""

import asyncio
import json
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from unittest import mock
from zoneinfo import ZoneInfo

import lockstep.aio
from lockstep._schedule import read_due
from proxy import Proxy
from support import BOUND, TTL, NodeTestCase, node_url, send, wait_until

YEARLY = {"cron": "0 0 1 1 *", "zone": "Asia/Kolkata"}


class SchedulesTest(NodeTestCase):
    def job(self, kind):
        return send("GET", f"/v1/jobs/{self.name}?kind={kind}")

    def assert_new_year(self, due):
        self.assertEqual("-01-01T00:00:00+05:30", due.isoformat()[4:])

    def test_claim_has_the_period_of_the_cluster_and_can_catch_up(self):
        with self.ls.once(self.name, **YEARLY, grace=timedelta(hours=1)) as claim:
            self.assert_new_year(claim.due)
            self.assertEqual(f"{claim.due.year - 1}-12-31T18:30:00Z", claim.period)
        self.assertEqual({**YEARLY, "grace_ms": 3_600_000}, self.job("once")["schedule"])
        with self.assert_code("period-done", lockstep.BusyError):
            self.ls.once(self.name, cron=YEARLY["cron"], zone=ZoneInfo(YEARLY["zone"]))

        earlier = claim.due.replace(year=claim.due.year - 1)
        with self.ls.once(self.name, **YEARLY, due=earlier) as caught_up:
            self.assertEqual(earlier, caught_up.due)
        with self.assert_code("period-done"):
            self.ls.once(self.name, **YEARLY, due=f"{earlier.year}-01-01T00:00")
        with self.assert_code("not-allowed"):
            self.ls.once(self.name, **YEARLY, due=earlier.replace(year=earlier.year + 3))

    def test_asyncio_passes_on_the_whole_schedule(self):
        async def run(kind):
            async with lockstep.aio.connect(node_url(), timeout=BOUND) as ls:
                acquire = getattr(ls, kind)
                async with acquire(self.name, **YEARLY) as latest:
                    self.assert_new_year(latest.due)
                earlier = latest.due.replace(year=latest.due.year - 1)
                async with acquire(self.name, **YEARLY, grace=60, due=earlier) as grant:
                    self.assertEqual(earlier, grant.due)
                async with acquire(f"{self.name}/grace", **YEARLY, grace=60):
                    pass

        for kind in ("once", "lock"):
            with self.subTest(kind):
                asyncio.run(run(kind))
                job = send("GET", f"/v1/jobs/{self.name}/grace?kind={kind}")
                self.assertEqual(60_000, job["schedule"]["grace_ms"])

    def test_waiting_claim_stays_with_its_due_time(self):
        proxy = Proxy(self)
        client = self.connect(proxy.url)
        with ThreadPoolExecutor(1) as thread:
            with self.assertRaises(KeyError), self.ls.once(self.name, **YEARLY, ttl=TTL) as first:
                waiting = thread.submit(client.once, self.name, **YEARLY, ttl=TTL, wait=BOUND)
                wait_until(lambda: any(":claim" in line for line in proxy.forwarded))
                raise KeyError
            with waiting.result() as second:
                self.assertEqual((first.due, first.period), (second.due, second.period))
        sent = [json.loads(body).get("due") for line, _, body in proxy.details if ":claim" in line]
        self.assertIsNone(sent[0])
        self.assertEqual({first.due}, set(map(read_due, sent[1:])))

    def test_lock_stays_a_job_through_a_wait_and_with_a_reused_lease(self):
        proxy = Proxy(self)
        client = self.connect(proxy.url)

        def after_wait(**options):
            polls = proxy.count("ticket=")
            with ThreadPoolExecutor(1) as thread, self.ls.lock(self.name, ttl=TTL):
                waiting = thread.submit(client.lock, self.name, wait=BOUND, ttl=TTL, **options)
                wait_until(lambda: proxy.count("ticket=") > polls)
            with waiting.result() as grant:
                return grant

        def at_once(**options):
            with client.lock(self.name, wait=BOUND, ttl=TTL, **options) as grant:
                return grant

        with mock.patch("lockstep._idle_leases._IDLE_MAX", BOUND):
            for acquire in (after_wait, at_once):
                with self.subTest(acquire.__name__), mock.patch("lockstep._acquire._POLL_MAX", 0.1):
                    self.assert_new_year(acquire(**YEARLY, job=True).due)
        acquires = [(json.loads(b), h) for line, h, b in proxy.details if ":acquire" in line]
        self.assertEqual({True, False}, {"lease" in body for body, _ in acquires})
        for body, headers in acquires:
            self.assertLessEqual(YEARLY.items(), body.items())
            self.assertEqual("true", headers["Lockstep-Job"])
        runs = [run for run in self.job("lock")["runs"] if not run.get("manual")]
        self.assertEqual([True, True], ["due" in run for run in runs])

    def test_named_period_states_an_interval(self):
        with self.ls.once(self.name, period="May", every=timedelta(days=31)) as claim:
            self.assertEqual(("May", None), (claim.period, claim.due))
        self.assertEqual(31 * 86_400_000, self.job("once")["every_ms"])

    def test_wrong_schedule_is_refused(self):
        wrong = [
            ({"cron": "@daily"}, ValueError, "needs a zone"),
            ({"zone": "UTC"}, ValueError, "zone needs a schedule"),
            ({"grace": 60}, ValueError, "grace needs a schedule"),
            ({"due": "2027-01-01T00:00"}, ValueError, "due needs a schedule"),
            ({**YEARLY, "cron": 5}, TypeError, "cron is 5"),
            ({**YEARLY, "zone": timezone.utc}, TypeError, "zone is"),
            ({**YEARLY, "grace": 0}, ValueError, "1 s to 7 days"),
            ({**YEARLY, "due": datetime(2027, 1, 1)}, ValueError, "no time zone"),
            ({**YEARLY, "due": 0}, TypeError, "due is 0"),
            ({**YEARLY, "cron": ""}, lockstep.LockstepError, "cron"),
            ({**YEARLY, "zone": "Mars/Olympus"}, lockstep.LockstepError, "zone"),
        ]
        for acquire in (self.ls.once, self.ls.lock):
            for options, kind, message in wrong:
                with self.subTest(options), self.assertRaisesRegex(kind, message):
                    acquire(self.name, **options)
        conflicts = {
            "Several locks": lambda: self.ls.lock(self.name, "other", **YEARLY),
            "job or cron": lambda: self.ls.lock(self.name, job=60, **YEARLY),
            "neither every": lambda: self.ls.once(self.name, every=60, **YEARLY),
            "nor period": lambda: self.ls.once(self.name, period="p", **YEARLY),
            "period is missing": lambda: self.ls.once(self.name),
            "366 days": lambda: self.ls.once(self.name, period="p", every=timedelta(days=367)),
        }
        for message, call in conflicts.items():
            with self.subTest(message), self.assertRaisesRegex(ValueError, message):
                call()
