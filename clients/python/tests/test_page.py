"""Runs the examples of the reference page."""

import os
import re
import subprocess
import sys
from pathlib import Path

from support import BOUND, LeasesTestCase, node_url, send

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
        # The example that leaves its block before the exit has completed its period.
        self.assertEqual("success", send("GET", "/v1/jobs/reminders")["runs"][0]["result"])
