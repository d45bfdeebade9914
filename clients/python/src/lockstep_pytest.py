"""The fixtures of Lockstep for pytest.

pytest loads this module in every run, so it imports the client only inside a fixture.
"""

import os
from collections.abc import Generator, Iterable, Iterator
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from lockstep import Client
    from lockstep.testing import Faults, Node

# A test module can read a variable that a fixture deletes later.
_SHELL = dict(os.environ)

# The links live as long as their node, because a service can keep its client between tests.
_faults_of_nodes: dict["Node", "Faults"] = {}
_faults_in_use: list["Faults"] = []


@pytest.fixture(scope="session")
def lockstep_node() -> Iterator["Node"]:
    """A Lockstep node that all tests of the run share."""
    from lockstep.testing import Node
    from lockstep.testing._ambient import refuse_other_cluster

    refuse_other_cluster(_SHELL)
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


class _Run:
    """Decides when the clients use the test node. It exists from the first node on."""

    def __init__(self) -> None:
        from lockstep.testing._ambient import Redirection

        self.redirection = Redirection()
        self.nodes: dict[object, Node] = {}
        # The living fixtures that have asked for the node, also through another fixture.
        self.users: dict[object, str] = {}
        self.test_uses_node = False

    def is_among(self, fixtures: Iterable[str]) -> bool:
        return not {"lockstep_node", *self.users.values()}.isdisjoint(fixtures)

    def redirect(self) -> None:
        if nodes := list(self.nodes.values()):
            self.redirection.begin(_faults_of(nodes[-1]).endpoint)

    def ensure_redirection(self) -> None:
        if not self.redirection.is_active:
            self.redirect()


_run: _Run | None = None


@pytest.hookimpl(hookwrapper=True)
def pytest_fixture_setup(fixturedef: Any, request: Any) -> Generator[None, Any, None]:
    """Redirects the clients as soon as there is a node, also that of a project's own fixture."""
    global _run
    known = set(request.fixturenames)
    if _run:
        if _run.is_among(fixturedef.argnames):
            _run.ensure_redirection()
        _run.redirection.watch_variables()
    outcome = yield
    if fixturedef.argname == "lockstep_node" and not outcome.excinfo:
        from lockstep.testing import Node

        if isinstance(node := outcome.get_result(), Node):
            _run = _run or _Run()
            _run.nodes[fixturedef] = node
            _run.test_uses_node = True
            _run.redirect()
    elif _run:
        # The new names come from getfixturevalue.
        is_user = _run.is_among({*fixturedef.argnames, *set(request.fixturenames) - known})
        if is_user or _run.redirection.is_active:
            _run.redirection.keep_changes(fixturedef)
        if is_user:
            _run.users[fixturedef] = fixturedef.argname
            _run.test_uses_node = True
            _run.ensure_redirection()
            # This runs before the fixture's own teardown, which can follow any test.
            request.addfinalizer(_run.ensure_redirection)


def pytest_fixture_post_finalizer(fixturedef: Any) -> None:
    if _run:
        _run.redirection.forget(fixturedef)
        _run.nodes.pop(fixturedef, None)
        if _run.users.pop(fixturedef, None) and not _run.test_uses_node:
            _run.redirection.end()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """A test without the fixtures gets the environment of the run."""
    if _run:
        _run.test_uses_node = _run.is_among(getattr(item, "fixturenames", ()))
        if _run.test_uses_node:
            _run.redirect()
        else:
            _run.redirection.end()


def pytest_unconfigure() -> None:
    if _run:
        _run.redirection.end()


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
