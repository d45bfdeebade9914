"""A block that goes on after its client was closed."""

from support import TTL, NodeTestCase, wait_until


class ClosingTest(NodeTestCase):
    def test_block_that_outlasts_a_ttl_is_logged_with_the_remedy(self):
        with self.ls.lock(self.name, ttl=TTL) as grant, self.assert_logged("a ttl after.*on_doubt"):
            self.ls.close()
            for _ in range(3):
                self.jumped += 0.4 * TTL
                wait_until(lambda: grant.remaining > 0.7 * TTL)
            self.assertTrue(self.is_held())
