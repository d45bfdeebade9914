"""The conformance suite tests the move itself."""

import unittest

from lockstep._api import Api
from lockstep._settings import read_settings


def is_movable(keep_order: str, endpoints: str = "127.0.0.1:1,127.0.0.1:2") -> bool:
    return Api(read_settings({"LOCKSTEP_KEEP_ORDER": keep_order}, endpoints)).mover.is_movable()


class MoverTest(unittest.TestCase):
    def test_client_is_movable_unless_it_keeps_the_order_or_has_one_address(self) -> None:
        self.assertTrue(is_movable(""))
        self.assertFalse(is_movable(" True\r\n"))
        self.assertFalse(is_movable("false", "127.0.0.1:1"))
        with self.assertRaisesRegex(ValueError, "LOCKSTEP_KEEP_ORDER"):
            is_movable("never")
