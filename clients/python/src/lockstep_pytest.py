"""The fixtures of Lockstep for pytest.

pytest loads this module in every run, so it imports the client only inside a fixture.
"""

from collections.abc import Iterator
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:
    from lockstep import Client
    from lockstep.testing import Faults, Node

# The links live as long as their node, because a service can keep its client between tests.
_faults_of_nodes: dict["Node", "Faults"] = {}
_faults_in_use: list["Faults"] = []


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

    if lockstep_node not in _faults_of_nodes:
        _faults_of_nodes[lockstep_node] = lockstep_node._cleanup.enter_context(
            Faults(lockstep_node)
        )
    faults = _faults_of_nodes[lockstep_node]
    monkeypatch.setenv("LOCKSTEP_ENDPOINTS", faults.endpoint)
    for name in ("LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE"):
        monkeypatch.delenv(name, raising=False)
    _faults_in_use.append(faults)
    yield faults
    _faults_in_use.remove(faults)
    faults.reset()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    """Ends the faults before any fixture cleans up: the last finalizer runs first."""
    for faults in _faults_in_use:
        item.addfinalizer(faults.reset)


@pytest.fixture
def lockstep_client(lockstep_faults: "Faults") -> Iterator["Client"]:
    """A new client, which `lockstep_faults` can cut off."""
    with lockstep_faults.connect() as client:
        yield client
