"""The generator with blocks, blocking and for asyncio."""

import asyncio
import multiprocessing
import os
import threading
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import lockstep.aio
from support import BOUND, NodeTestCase, ScriptedNode, TestCase, node_url, wait_until

EXHAUSTED = (409, {"code": "ids-exhausted", "outcome": "not_applied"})
FORBIDDEN = (403, {"code": "forbidden", "outcome": "not_applied"})


def block(first, last):
    return 200, {"first": str(first), "last": str(last)}


def take(generator, count):
    return [generator.next() for _ in range(count)]


class Held(list):
    """Responses that a node sends only after `released` is set."""

    def __init__(self, test, *responses):
        super().__init__(responses)
        self.released = threading.Event()
        test.addCleanup(self.released.set)

    def __len__(self):
        self.released.wait()
        return super().__len__()


class OnNodeTest(NodeTestCase):
    def test_threads_share_the_blocks_and_each_sees_increasing_ids(self):
        generator = self.ls.ids.generator(self.name)
        with ThreadPoolExecutor(8) as threads:
            taken = list(threads.map(lambda _: take(generator, 1000), range(8)))
        self.assertEqual([sorted(ids) for ids in taken], taken)
        self.assertEqual(list(range(1, 8001)), sorted(each for ids in taken for each in ids))

    def test_forked_process_takes_its_own_block_even_with_the_pid_of_its_parent(self):
        generator = self.ls.ids.generator(self.name)
        self.assertEqual(1, generator.next())
        context, pid = multiprocessing.get_context("fork"), os.getpid()
        results = context.SimpleQueue()

        def child(its_pid):
            with mock.patch("lockstep._id_generator.os", getpid=its_pid):
                results.put(generator.next())

        for getpid, first in ((os.getpid, 1001), (lambda: pid, 2001)):
            process = context.Process(target=child, args=(getpid,))
            process.start()
            process.join(BOUND)
            self.assertEqual((0, first), (process.exitcode, results.get()))
        self.assertEqual(2, generator.next())

    def test_tasks_share_the_blocks(self):
        async def main():
            async with lockstep.aio.connect(node_url(), timeout=BOUND) as ls:
                generator = ls.ids.generator(self.name, block_size=500)
                return await asyncio.gather(*(generator.next() for _ in range(2000)))

        self.assertEqual(list(range(1, 2001)), sorted(asyncio.run(main())))


class ScriptedTest(TestCase):
    def setUp(self):
        super().setUp()
        self.node = ScriptedNode(self, block(1, 10))
        self.node.response_headers["Lockstep-Cluster"] = "a" * 32
        self.ls = self.connect(self.node.url)
        self.ids = self.ls.ids.generator("orders", block_size=10)

    def counts(self):
        return [int(each.path.split("count=")[1].split("&")[0]) for each in self.node.requests]

    def restore(self, *responses):
        self.node.response_headers["Lockstep-Cluster"] = "b" * 16 + "a" * 16
        self.node.responses = list(responses)

    def test_next_block_is_fetched_when_half_of_the_present_one_is_used(self):
        self.node.responses += [block(31, 40), FORBIDDEN]
        self.assertEqual(([1, 2, 3, 4], [10]), (take(self.ids, 4), self.counts()))
        self.assertEqual(5, self.ids.next())
        wait_until(lambda: self.counts() == [10, 10])
        self.assertEqual([*range(6, 11), *range(31, 41)], take(self.ids, 15))

    def test_count_is_halved_until_the_last_ids_fit(self):
        self.node.responses = [EXHAUSTED, EXHAUSTED, block(1, 2), *[EXHAUSTED] * 3, block(3, 3)]
        self.node.responses.append(EXHAUSTED)
        self.assertEqual([1, 2, 3], take(self.ids, 3))
        with self.assert_code("ids-exhausted"):
            self.ids.next()
        self.assertEqual([10, 5, 2, 10, 5, 2, 1, 10, 5, 2, 1], self.counts()[:11])
        self.node.responses = [block(4, 4), FORBIDDEN]
        self.assertEqual(4, self.ids.next())

    def test_failed_fetch_fails_only_a_call_without_an_id(self):
        self.node.responses.append(FORBIDDEN)
        self.assertEqual(list(range(1, 11)), take(self.ids, 10))
        with self.assert_code("forbidden"):
            self.ids.next()
        self.node.responses = [block(11, 20)]
        self.assertEqual(11, self.ids.next())

    def test_silent_node_fails_the_call_at_the_timeout(self):
        self.node.responses = Held(self, FORBIDDEN)
        with self.assert_code("unreachable"):
            self.connect(self.node.url, timeout=0.3).ids.generator("orders").next()

    def test_close_ends_a_wait_and_the_use_of_ids_in_memory(self):
        self.ids.next()
        self.node.responses = Held(self, FORBIDDEN)
        with ThreadPoolExecutor(1) as thread:
            waiting = thread.submit(self.ls.ids.generator("other").next)
            wait_until(lambda: len(self.node.requests) == 2)
            self.ls.close()
            self.assertEqual("closed", waiting.exception(BOUND).code)
        with self.assert_code("closed"):
            self.ids.next()

    def test_cancelled_task_ends_neither_the_fetch_nor_another_wait(self):
        self.node.responses = held = Held(self, block(1, 1000))

        async def main():
            async with lockstep.aio.connect(self.node.url, timeout=3 * BOUND) as ls:
                generator = ls.ids.generator("orders")
                first, second = (asyncio.create_task(generator.next()) for _ in range(2))
                await asyncio.to_thread(wait_until, lambda: self.node.requests)
                first.cancel()
                await asyncio.wait([first])
                held.released.set()
                return first.cancelled(), await second

        self.assertEqual(((True, 1), [1000]), (asyncio.run(main()), self.counts()))

    def test_block_is_dropped_when_the_client_sees_a_restored_cluster(self):
        self.assertEqual(1, self.ids.next())
        self.restore(block(2, 2), block(3, 12))
        self.assertEqual([2, 3], [self.ls.ids.next("orders"), self.ids.next()])

    def test_old_block_is_used_only_after_its_cluster_has_responded(self):
        self.node.responses += [FORBIDDEN, block(11, 11), EXHAUSTED]
        self.assertEqual(1, self.ids.next())
        self.jumped += 30
        with self.assert_code("forbidden"):
            self.ids.next()
        self.assertEqual(2, self.ids.next())
        self.jumped += 30
        self.assertEqual(3, self.ids.next())
        self.jumped += 30
        self.restore(block(500, 500), block(501, 510))
        self.assertEqual(501, self.ids.next())

    def test_generator_in_use_confirms_the_cluster_in_the_background(self):
        self.assertEqual(1, self.ids.next())
        self.node.responses = Held(self, FORBIDDEN)
        self.jumped += 10
        self.assertEqual(2, self.ids.next())
        wait_until(lambda: self.counts() == [10, 1])

    def test_block_size_outside_the_limits_is_refused(self):
        for size in (0, 1.5, 1_000_001):
            with self.assertRaises(ValueError):
                self.ls.ids.generator("orders", block_size=size)
