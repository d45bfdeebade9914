"""Runs pytest beside a second node. PytestIT runs this file with pytest."""

import os
import subprocess
import sys

import pytest

from lockstep.testing import Node

HEAD = """
import os, subprocess, sys
import lockstep, pytest

REAL = os.environ["REAL"]
client = lockstep.connect()

def assert_reaches(some_client, endpoint):
    key = os.urandom(8).hex()
    some_client.kv.put(key, "1")
    with lockstep.connect(endpoint) as reader:
        assert reader.kv.get(key)
"""


@pytest.fixture(scope="module")
def real_node():
    with Node() as node:
        yield node


@pytest.fixture
def real(real_node):
    real_node.clear()
    with real_node.connect() as client:
        yield client


@pytest.fixture
def run(real_node, real, tmp_path):
    def run(tests, status=0, **variables):
        """The second node stands for a real cluster, so the child must not know it as a kit's."""
        (tmp_path / "test_service.py").write_text(HEAD + tests)
        command = [sys.executable, "-m", "pytest", "-plockstep_pytest", "-pno:cacheprovider"]
        real = {"REAL": real_node.endpoint, "_LOCKSTEP_TEST_NODES": ""}
        environment = {**os.environ, **real, **variables}
        result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True)
        output = (result.stdout + result.stderr).decode()
        assert result.returncode == status, output
        return output

    return run


def test_kit_refuses_a_variable_of_the_shell_or_of_a_module(run, real, real_node):
    real.kv.put("kept", "1")
    test = """
URL = os.environ.%s

def test_delete(lockstep_empty):
    with lockstep.connect(URL) as own:
        own.kv.delete("kept")
"""
    shell = {"LOCKSTEP_ENDPOINTS": real_node.endpoint}
    for output in (
        run(test % 'get("LOCKSTEP_ENDPOINTS")', status=1, **shell),
        run(test % 'pop("LOCKSTEP_ENDPOINTS")', status=1, **shell),
        run(test % 'setdefault("LOCKSTEP_ENDPOINTS", REAL)', status=1),
    ):
        assert "env -u LOCKSTEP_ENDPOINTS pytest" in output
    assert real.kv.get("kept")


def test_kit_of_a_child_process_accepts_the_value_of_its_parent(run):
    run("""
def test_parent(lockstep_node):
    assert os.environ["LOCKSTEP_ENDPOINTS"]
    options = ["-plockstep_pytest", "-pno:cacheprovider", f"{__file__}::test_child"]
    subprocess.run([sys.executable, "-m", "pytest", *options], check=True)

def test_child(lockstep_node):
    assert_reaches(client, lockstep_node.endpoint)
""")


def test_fixture_keeps_its_clients_on_the_test_node_during_a_test_without_the_kit(run):
    run(
        """
@pytest.fixture(scope="session")
def leader(lockstep_node):
    assert "LOCKSTEP_AUTH_TOKEN" not in os.environ
    with client.election("planner").campaign() as leadership:
        yield lockstep_node
        client.kv.put("plan", "1", if_held=leadership)
    assert os.environ["LOCKSTEP_ENDPOINTS"]
    with lockstep.connect() as new:
        assert_reaches(new, lockstep_node.endpoint)

nodes = []

def test_with_the_kit(leader):
    nodes.append(leader)

def test_without_the_kit():
    assert_reaches(client, nodes[0].endpoint)
    assert "LOCKSTEP_ENDPOINTS" not in os.environ
    assert os.environ["LOCKSTEP_AUTH_TOKEN"] == " "
""",
        LOCKSTEP_AUTH_TOKEN=" ",
    )


def test_value_of_a_fixture_stays_for_tests_that_get_it_by_name(run):
    run("""
@pytest.fixture(scope="session")
def service(lockstep_node):
    os.environ["LOCKSTEP_ENDPOINTS"] = lockstep_node.endpoint
    return lockstep_node.endpoint

@pytest.mark.parametrize("number", [1, 2])
def test_service(request, number):
    endpoint = request.getfixturevalue("service")
    assert os.environ["LOCKSTEP_ENDPOINTS"] == endpoint
    assert_reaches(client, endpoint)
""")


def test_address_that_a_fixture_has_set_stays_in_each_test_of_the_kit(run):
    run("""
@pytest.fixture(scope="module")
def service(lockstep_node):
    os.environ["LOCKSTEP_ENDPOINTS"] = REAL
    with lockstep.connect() as own:
        yield own

@pytest.mark.parametrize("number", [1, 2])
def test_service(service, number):
    assert os.environ["LOCKSTEP_ENDPOINTS"] == REAL
    assert_reaches(service, REAL)
""")
