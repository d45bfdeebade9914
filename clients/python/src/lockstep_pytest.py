"""The fixtures of Lockstep for pytest.

pytest loads this module in every run, so it imports the client only inside a fixture.
"""

from collections.abc import Generator, Iterator
from contextlib import ExitStack
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from lockstep import Client
    from lockstep.testing import Faults, Node

# The links live as long as their node, because a service can keep its client between tests.
_faults_of_nodes: dict["Node", "Faults"] = {}
_faults_in_use: list["Faults"] = []
_nodes: list["Node"] = []
_redirection = ExitStack()


@pytest.fixture(scope="session")
def lockstep_node() -> Iterator["Node"]:
    """A Lockstep node that all tests of the run share."""
    from lockstep.testing import Node

    with Node() as node:
        yield node


@pytest.fixture
def lockstep_empty(lockstep_node: "Node") -> None:
    """Empties the node before the test."""
    lockstep_node.clear()


def _faults_of(node: "Node") -> "Faults":
    from lockstep.testing import Faults

    if node not in _faults_of_nodes:
        _faults_of_nodes[node] = node._cleanup.enter_context(Faults(node))
    return _faults_of_nodes[node]


def _redirect() -> None:
    from lockstep.testing._ambient import redirect

    redirect(_faults_of(_nodes[-1]).endpoint, _redirection)


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any) -> Generator[None, Any, None]:
    """Redirects the clients as soon as there is a node, also that of a project's own fixture."""
    outcome = yield
    if fixturedef.argname == "lockstep_node" and not outcome.excinfo:
        from lockstep.testing import Node

        if isinstance(node := outcome.get_result(), Node):
            _nodes.append(node)
            fixturedef.addfinalizer(lambda: _nodes.remove(node))
            _redirection.close()
            _redirect()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """A test without the fixtures gets the environment of the run."""
    if "lockstep_node" not in getattr(item, "fixturenames", ()):
        _redirection.close()
    elif _nodes:
        _redirect()


def pytest_unconfigure() -> None:
    _redirection.close()


@pytest.fixture
def lockstep_faults(lockstep_node: "Node", monkeypatch: pytest.MonkeyPatch) -> Iterator["Faults"]:
    """Cuts the test's clients off, and takes their grants. `lockstep.connect()` uses its link."""
    faults = _faults_of(lockstep_node)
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
