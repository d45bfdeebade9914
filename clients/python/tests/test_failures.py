"""Responses that a healthy node does not send."""

import dataclasses
import socket
import threading
from unittest import mock

import lockstep
from lockstep._channel import Channel
from lockstep._settings import read_settings
from support import BOUND, ScriptedNode, TestCase, wait_until

BUSY = (423, {"code": "lock-held", "outcome": "not_applied"})
NO_LEADER = (503, {"code": "no-leader", "outcome": "not_applied"})
WRITTEN = (200, {"revision": 7})


def too_many(code, **fields):
    return 429, {"code": code, "outcome": "not_applied", **fields}


class FailuresTest(TestCase):
    def port_without_listener(self):
        unused = socket.socket()
        self.addCleanup(unused.close)
        unused.bind(("127.0.0.1", 0))
        return f"http://127.0.0.1:{unused.getsockname()[1]}"

    def test_unreachable_cluster_names_the_endpoints(self):
        url = self.port_without_listener()
        with self.assert_code("unreachable", lockstep.UnavailableError) as raised:
            self.connect(url, timeout=1).lock("a", wait=0.3)
        self.assertIn(url, str(raised.exception))
        self.assertEqual("not_applied", raised.exception.outcome)

    def test_outage_during_a_wait_is_not_reported_as_busy(self):
        node = ScriptedNode(self, BUSY, NO_LEADER)
        with self.assertRaisesRegex(lockstep.UnavailableError, node.url):
            self.connect(node.url, timeout=0.5).lock("a", wait=0.6)

    def test_silent_node_leaves_the_outcome_of_a_write_unknown(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            ls = self.connect(f"127.0.0.1:{silent.getsockname()[1]}", timeout=1)
            with self.assert_code("unreachable") as raised:
                ls.kv.put("a", "1")
        self.assertEqual("unknown", raised.exception.outcome)

    def test_deadline_after_the_first_write_leaves_the_outcome_of_a_refusal_known(self):
        def send_and_jump(channel: Channel, data: memoryview) -> int:
            sent = send(channel, data)
            self.jumped += 3 * BOUND
            return sent

        send, ls = Channel._send, self.connect(ScriptedNode(self, NO_LEADER).url)
        with (
            mock.patch.object(Channel, "_send", send_and_jump),
            self.assertRaises(lockstep.UnavailableError) as raised,
        ):
            ls.kv.add("a")
        self.assertEqual("not_applied", raised.exception.outcome)

    def test_response_without_a_needed_field_is_a_bad_response(self):
        with self.assert_code("bad-response"):
            self.connect(ScriptedNode(self, (200, {})).url).kv.get("a")

    def test_closed_idle_connection_causes_no_failover(self):
        first, second = ScriptedNode(self, WRITTEN), ScriptedNode(self, WRITTEN)
        first.announces_close = False
        ls = self.connect([first.url, second.url])
        ls.kv.put("a", "1")
        self.assertTrue(first.disconnected.wait(BOUND))
        ls.kv.put("a", "2")
        self.assertEqual((2, 0), (len(first.requests), len(second.requests)))

    def test_refusal_with_429_is_not_retried(self):
        for code in ("pool-exhausted", "prefix-quota-exceeded", "user-quota-exceeded"):
            node = ScriptedNode(self, too_many(code), WRITTEN)
            with self.subTest(code), self.assert_code(code):
                self.connect(node.url).kv.put("a", "1")

    def test_rate_limit_is_retried_at_the_same_node_until_the_timeout(self):
        short, long = (too_many("rate-limited", retry_after_ms=ms) for ms in (1, 3_600_000))
        first = ScriptedNode(self, short, WRITTEN, long, keep_alive=True)
        second = ScriptedNode(self, WRITTEN)
        ls = self.connect([first.url, second.url])
        self.assertEqual(7, ls.kv.put("a", "1"))
        self.assertEqual(*(request.headers["Idempotency-Key"] for request in first.requests))
        with self.assert_code("rate-limited", lockstep.UnavailableError) as raised:
            ls.kv.put("a", "2")
        self.assertEqual("not_applied", raised.exception.outcome)
        self.assertEqual((3, 0), (len(first.requests), len(second.requests)))

    def test_rate_limit_is_not_retried_if_no_time_would_be_left_for_the_response(self):
        node = ScriptedNode(self, too_many("rate-limited", retry_after_ms=700), WRITTEN)
        settings = read_settings({}, node.url, None, None, 60, None)
        settings = dataclasses.replace(settings, clock=lambda: 59 * len(node.requests))
        with lockstep.Client(settings) as ls, self.assert_code("rate-limited"):
            ls.kv.put("a", "1")
        self.assertEqual(1, len(node.requests))

    def test_watch_ends_if_its_quota_refuses_it_for_a_whole_timeout(self):
        node = ScriptedNode(self, (200, ""), too_many("user-quota-exceeded"))
        settings = read_settings({}, node.url, None, None, 3 * BOUND, None)
        settings = dataclasses.replace(settings, clock=lambda: 2 * BOUND * len(node.requests))
        with lockstep.Client(settings) as ls, ls.watch("a", initial=True) as watch:
            with self.assert_code("user-quota-exceeded"):
                next(watch)
            self.assertEqual(4, len(node.requests))

    def test_token_is_sent_as_bearer(self):
        node = ScriptedNode(self, WRITTEN)
        with lockstep.connect(node.url, token="secret", timeout=BOUND) as ls:
            ls.kv.put("a", "1")
        self.assertEqual("Bearer secret", node.requests[0].headers["Authorization"])

    def test_result_that_the_cluster_did_not_store_is_not_guessed(self):
        ls = self.connect(ScriptedNode(self, WRITTEN).url)
        steps = [lockstep.Step.get("a")]
        result = ls.kv.txn(when=[lockstep.Compare.exists("a")], then=steps, otherwise=steps)
        with self.assert_code("result-not-stored"):
            bool(result)

    def test_watch_ends_when_access_is_denied(self):
        node = ScriptedNode(self, (200, {"event": "denied", "code": "forbidden"}))
        with self.connect(node.url).watch("a", initial=True) as watch:
            with self.assert_code("forbidden"):
                next(watch)
            self.assertEqual(1, len(node.requests))

    def test_refusal_shows_the_detail_without_the_advice_for_http(self):
        problem = {"code": "not-allowed", "detail": "no", "http_advice": "a header"}
        node = ScriptedNode(self, (422, problem))
        with self.assertRaises(lockstep.LockstepError) as raised:
            self.connect([node.url]).kv.put("a", "")
        self.assertEqual("no", raised.exception.message)

    def test_forbidden_names_the_permission(self):
        needs = {"on": "lock", "may": "write", "name": "a\nb"}
        node = ScriptedNode(self, (403, {"code": "forbidden", "detail": "see", "needs": needs}))
        with self.assertRaisesRegex(lockstep.LockstepError, r"write on lock, name 'a\\nb'"):
            self.connect(node.url).kv.get("a")
        node.responses = [(200, {"event": "denied", "code": "forbidden", "needs": needs})]
        with self.assertRaisesRegex(lockstep.LockstepError, "write on lock"):
            next(self.connect(node.url).watch("a", initial=True))

    def test_close_ends_the_pause_of_a_watch(self):
        node = ScriptedNode(self, (200, {"event": "goodbye", "retry_ms": 3_600_000}))
        ls, events = self.connect(node.url), []
        watch = ls.watch("a", initial=True)
        reader = threading.Thread(target=events.extend, args=(watch,), daemon=True)
        reader.start()
        wait_until(lambda: watch._stream is None)
        ls.close()
        reader.join(BOUND)
        self.assertEqual((False, []), (reader.is_alive(), events))
