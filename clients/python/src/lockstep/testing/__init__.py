"""A real node for a service's tests, and faults for its clients. It does not need pytest."""

from ._faults import Faults
from ._node import Node

__all__ = ["Faults", "Node"]
