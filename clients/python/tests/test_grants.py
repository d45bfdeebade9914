"""Grants on a real node. The conformance suite has the cases with faults."""

import math
import multiprocessing
import threading
from concurrent.futures import ThreadPoolExecutor

import lockstep
from lockstep import GrantState
from support import BOUND, TTL, NodeTestCase, send, wait_until


class GrantsTest(NodeTestCase):
    def test_write_with_the_token_of_an_ended_grant_is_refused(self):
        acquires = [
            lambda: self.ls.lock(self.name, f"{self.name}-2", ttl=TTL),
            lambda: self.ls.semaphore(self.name, limit=3, permits=2, ttl=TTL),
            lambda: self.ls.election(self.name, ttl=TTL).campaign(),
            lambda: self.ls.once(self.name, period="1", ttl=TTL),
        ]
        for acquire in acquires:
            with acquire() as grant:
                self.ls.kv.add(self.name, if_held=grant)
                self.assertRaisesRegex(lockstep.BusyError, self.name, acquire)
            with self.assert_code("stale-token", lockstep.GrantLostError):
                self.ls.kv.add(self.name, if_held=grant)
            self.assertRaises(lockstep.GrantLostError, grant.check)
        self.assertEqual("4", self.ls.kv.get(self.name).text)

    def test_refused_write_marks_its_grant_as_lost_before_the_next_renewal(self):
        kv, key = self.ls.kv, self.name
        writes = [
            lambda grant: kv.put(key, "", if_held=grant),
            lambda grant: kv.update(key, lambda _: "", if_held=grant),
            lambda grant: kv.delete(key, if_held=grant),
            lambda grant: kv.delete_prefix(key, if_held=grant),
            lambda grant: kv.add(key, if_held=grant),
            lambda grant: kv.txn(then=[lockstep.Step.put(key, "")], if_held=grant),
        ]
        for write in writes:
            grant = self.ls.lock(self.name, ttl=3600)
            with self.assertRaises(lockstep.ConditionError):
                kv.put(key, "", if_revision=1, if_held=grant)
            send("DELETE", f"/v1/locks/{self.name}?force=true&reason=test")
            self.assertIs(GrantState.HELD, grant.state)
            with self.assert_code("stale-token"):
                write(grant)
            self.assertEqual((GrantState.LOST, True), (grant.state, grant.stop.is_set()))
            self.assertRaises(lockstep.GrantLostError, grant.release)

    def test_guard_of_a_shared_lock_ends_with_its_own_grant(self):
        with ThreadPoolExecutor(2) as threads:
            with self.ls.lock(self.name, ttl=TTL):
                options = {"shared": True, "wait": math.inf, "ttl": TTL}
                waits = [threads.submit(self.ls.lock, self.name, **options) for _ in range(2)]
                wait_until(lambda: self.waiters() == 2)
            first, second = (wait.result(BOUND) for wait in waits)
        with second:
            first.release()
            self.ls.kv.put(self.name, "", if_held=second)
            with self.assert_code("stale-token"):
                self.ls.kv.put(self.name, "", if_held=first)

    def test_wait_that_is_over_leaves_the_queue(self):
        with self.ls.lock(self.name, ttl=TTL):
            with self.assert_code("lock-held", lockstep.BusyError):
                self.ls.lock(self.name, wait=0.2, ttl=TTL)
            wait_until(lambda: self.waiters() == 0)

    def test_closing_the_client_ends_its_waits_and_grants(self):
        grant = self.ls.lock(self.name, ttl=TTL)
        with ThreadPoolExecutor(1) as thread:
            wait = thread.submit(self.ls.lock, self.name, wait=math.inf, ttl=TTL)
            wait_until(lambda: self.waiters() == 1)
            self.ls.close()
            self.assertEqual("closed", wait.exception(BOUND).code)
        wait_until(lambda: self.waiters() == 0)
        self.assertEqual((GrantState.LOST, True), (grant.state, grant.stop.is_set()))

    def test_block_reports_a_loss_unless_it_has_its_own_exception(self):
        force = f"/v1/locks/{self.name}?force=true&reason=test"
        with self.assertRaises(lockstep.GrantLostError), self.ls.lock(self.name, ttl=TTL):
            send("DELETE", force)
        with self.assertRaises(KeyError), self.ls.lock(self.name, ttl=TTL):
            send("DELETE", force)
            raise KeyError

    def test_ttl_that_the_cluster_cannot_keep_is_refused(self):
        for ttl in (0.5, 86_401):
            with self.subTest(ttl), self.assert_code("ttl-out-of-range"):
                self.ls.lock(self.name, ttl=ttl)

    def test_period_is_done_only_after_a_block_without_exception(self):
        with self.assertRaises(KeyError), self.ls.once(self.name, period="1", ttl=TTL):
            raise KeyError
        with self.ls.once(self.name, period="1", ttl=TTL) as claim:
            claim.release()
        with self.ls.once(self.name, period="1", ttl=TTL):
            pass
        with self.assert_code("period-done", lockstep.BusyError):
            self.ls.once(self.name, period="1", ttl=TTL)

    def test_leader_publishes_its_value_until_it_is_cancelled(self):
        election, cancel = self.ls.election(self.name, ttl=TTL, value="a"), threading.Event()
        values = []

        def work(leadership):
            values.append(election.leader().value)
            leadership.proclaim("b")
            values.append(election.leader().value)
            cancel.set()
            self.assertTrue(leadership.stop.wait(BOUND))

        election.run(work, cancel=cancel)
        self.assertEqual(["a", "b"], values)
        self.assertIsNone(election.leader())

    def test_deposed_leader_campaigns_again_and_other_errors_end_the_run(self):
        tokens = []

        def work(leadership):
            tokens.append(leadership.token)
            if len(tokens) == 1:
                send("DELETE", f"/v1/leases/{leadership.lease_id}")
            self.ls.kv.put(self.name, "", if_held=leadership)
            self.ls.kv.put(self.name, "", if_revision=0)

        with self.assertRaises(lockstep.ConditionError):
            self.ls.election(self.name, ttl=TTL).run(work)
        self.assertEqual(2, len(set(tokens)))

    def test_forked_process_can_use_the_client_but_not_its_grants(self):
        def child():
            self.assertEqual(GrantState.LOST, grant.state)
            self.assertRaisesRegex(lockstep.GrantLostError, "parent", grant.release)
            self.ls.kv.add(self.name)

        with self.ls.lock(self.name, ttl=TTL) as grant:
            process = multiprocessing.get_context("fork").Process(target=child)
            process.start()
            process.join(BOUND)
            self.assertEqual(0, process.exitcode)
            # With the child's Idempotency-Key, this write would return the child's result.
            self.assertEqual(2, self.ls.kv.add(self.name))
