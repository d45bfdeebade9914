"""Runs the examples of the reference page."""

import asyncio
import os
import re
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

from support import BOUND, TTL, LeasesTestCase, node_url, wait_until

PAGE = Path(__file__).parents[3] / "docs/reference/python-client.md"
EXAMPLES = re.findall("```python\n(.*?)```", PAGE.read_text(), re.DOTALL)


class PageTest(LeasesTestCase):
    def test_examples_print_what_the_page_says(self):
        first, *others = EXAMPLES
        program = "\n".join([first, "ls = lockstep.connect(timeout=60)", *others])
        run = subprocess.run(
            [sys.executable, "-c", program],
            env={**os.environ, "LOCKSTEP_ENDPOINTS": node_url()},
            capture_output=True,
            text=True,
            timeout=3 * BOUND,
        )
        self.assertEqual((0, ""), (run.returncode, run.stderr))
        expected = re.findall("#=> (.*)", program)
        self.assertTrue(expected)
        self.assertEqual(expected, [line for line in run.stdout.splitlines() if line in expected])

    def test_cancelled_asyncio_wait_leaves_nothing(self):
        page = {"ls": self.ls}
        example = next(example for example in EXAMPLES if "asyncio" in example)
        exec(example.partition("async def main")[0], page)

        async def cancel_when(condition):
            task = asyncio.create_task(page["acquire"](self.name, wait=TTL, ttl=TTL))
            await asyncio.sleep(0)
            # This blocks the loop, so the task cannot take a grant that arrives.
            wait_until(condition)
            task.cancel()
            with self.assertRaises(asyncio.CancelledError):
                await task

        with self.ls.lock(self.name, ttl=TTL):
            asyncio.run(cancel_when(lambda: self.waiters() == 1))
            wait_until(lambda: self.waiters() == 0)
        grants = []

        def lock(name, **options):
            grants.append(self.ls.lock(name, **options))
            return grants[0]

        page["ls"] = SimpleNamespace(lock=lock)
        asyncio.run(cancel_when(lambda: grants))
        wait_until(lambda: not self.leases())
