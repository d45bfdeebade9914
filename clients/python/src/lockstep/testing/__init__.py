"""A real node for a service's tests, and faults for its clients. It does not need pytest.

PYTEST_DONT_REWRITE
"""

from ._faults import Faults
from ._node import Node

__all__ = ["Faults", "Node"]
