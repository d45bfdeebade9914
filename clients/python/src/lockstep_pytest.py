"""The fixtures of Lockstep for pytest.

pytest loads this module in every run, so it imports the client only inside a fixture.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from lockstep import Client
    from lockstep.testing import Faults, Node


@pytest.fixture(scope="session")
def lockstep_node() -> Iterator["Node"]:
    """A Lockstep node that all tests of the run share."""
    from lockstep.testing import Node

    with Node() as node:
        yield node


@pytest.fixture
def lockstep_faults(lockstep_node: "Node", monkeypatch: pytest.MonkeyPatch) -> Iterator["Faults"]:
    """Cuts the test's clients off, and takes their grants. `lockstep.connect()` uses its link."""
    from lockstep.testing import Faults

    with Faults(lockstep_node) as faults:
        monkeypatch.setenv("LOCKSTEP_ENDPOINTS", faults.endpoint)
        for name in ("LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE"):
            monkeypatch.delenv(name, raising=False)
        yield faults


@pytest.fixture
def lockstep_client(lockstep_faults: "Faults") -> Iterator["Client"]:
    """A new client, which `lockstep_faults` can cut off."""
    with lockstep_faults.connect() as client:
        yield client
        lockstep_faults.reset()
