"""Runs pytest while LOCKSTEP_ENDPOINTS names a second node. PytestIT runs this file with pytest."""

import os
import subprocess
import sys

import pytest

from lockstep.testing import Node

HEAD = """
import os, threading, time
import lockstep, pytest

REAL = os.environ["LOCKSTEP_ENDPOINTS"]
client = lockstep.connect()

def until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)

def assert_refused(call, *arguments, **options):
    with pytest.raises(lockstep.LockstepError) as refused:
        call(*arguments, **options)
    assert refused.value.code == "not-the-test-node"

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
    def run(tests, **variables):
        (tmp_path / "test_service.py").write_text(HEAD + tests)
        command = [sys.executable, "-m", "pytest", "-plockstep_pytest", "-pno:cacheprovider"]
        environment = {**os.environ, "LOCKSTEP_ENDPOINTS": real_node.endpoint, **variables}
        result = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True)
        assert result.returncode == 0, (result.stdout + result.stderr).decode()

    return run


def test_fixture_keeps_its_clients_on_the_test_node_during_a_test_without_the_kit(run, real):
    before = real.kv.put("before", "")
    run("""
idle = lockstep.connect()

@pytest.fixture(scope="session")
def leader(lockstep_node):
    with client.election("planner").campaign():
        yield
    idle.kv.put("teardown", "1")
    with lockstep.connect() as new:
        new.kv.put("teardown", "2")

def test_with_the_kit(leader):
    pass

def test_without_the_kit():
    client.kv.put("plan", "1")
    idle.kv.put("plan", "2")
    assert os.environ["LOCKSTEP_ENDPOINTS"] == REAL
""")
    assert real.kv.put("after", "") == before + 1


def test_value_of_a_fixture_stays_for_tests_that_get_it_by_name(run, real):
    before = real.kv.put("before", "")
    run("""
@pytest.fixture(scope="session")
def service(lockstep_node):
    os.environ["LOCKSTEP_ENDPOINTS"] = lockstep_node.endpoint

@pytest.mark.parametrize("number", [1, 2])
def test_service(request, number):
    request.getfixturevalue("service")
    client.kv.put("key", "1")
    with lockstep.connect() as new:
        new.kv.put("key", "2")
""")
    assert real.kv.put("after", "") == before + 1


def test_holder_and_waiter_of_the_real_cluster_stay_there(run, real):
    run("""
from concurrent.futures import ThreadPoolExecutor

waiter, observer = lockstep.connect(), lockstep.connect(REAL)

@pytest.fixture(scope="session", autouse=True)
def lock_of_the_run():
    with ThreadPoolExecutor() as pool, client.lock("run", ttl=30) as grant:
        blocker = observer.lock("busy", ttl=600)
        wait = pool.submit(waiter.lock, "busy", wait=120, ttl=600)
        until(lambda: observer.lock_status("busy").queue_length == 1)
        yield grant, blocker, wait
        client.kv.put("result", "green", if_held=grant)

def test_with_the_kit(lockstep_empty, lock_of_the_run):
    grant, blocker, wait = lock_of_the_run
    for each in (client, waiter):
        assert_refused(each.kv.put, "key", "1")
        assert_refused(each.lock, "other", wait=1)
    renewed = threading.Event()
    grant.on_renewed(renewed.set)
    assert renewed.wait(120)
    blocker.release()
    wait.result().release()
    assert not observer.lock_status("busy").holders

def test_former_waiter_moves(lockstep_node):
    assert_reaches(waiter, lockstep_node.endpoint)
""")
    assert real.kv.get("result")
    assert not real.kv.get("key")
    assert not real.lock_status("run").holders


def test_client_returns_when_its_fixtures_and_grants_have_ended(run):
    run(
        """
grants = []
registered = lockstep.connect()
registration = registered.register("instance", "1")

class TestWithTheKit:
    @pytest.fixture(scope="class")
    def service(self, lockstep_node):
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("LOCKSTEP_ENDPOINTS", lockstep_node.endpoint)
            yield

    def test_lock(self, service, lockstep_node):
        assert "LOCKSTEP_AUTH_TOKEN" not in os.environ
        assert_reaches(registered, lockstep_node.endpoint)
        grants.extend([client.lock("left", ttl=600), lockstep_node.endpoint])

def test_holder_stays():
    assert (os.environ["LOCKSTEP_ENDPOINTS"], os.environ["LOCKSTEP_AUTH_TOKEN"]) == (REAL, " ")
    assert_reaches(client, grants[1])
    grants[0].release()

def test_idle_client_returns():
    assert_reaches(client, REAL)
""",
        LOCKSTEP_AUTH_TOKEN=" ",
    )


def test_address_that_a_fixture_has_set_stays_in_each_test_of_the_kit(run):
    run("""
@pytest.fixture(scope="module")
def service(lockstep_node):
    alias = REAL.replace("127.0.0.1", "localhost")
    os.environ["LOCKSTEP_ENDPOINTS"] = alias
    with lockstep.connect() as own:
        yield alias, own

@pytest.mark.parametrize("number", [1, 2])
def test_service(service, number):
    alias, own = service
    assert os.environ["LOCKSTEP_ENDPOINTS"] == alias
    assert_reaches(own, REAL)
""")


def test_fixture_that_loads_the_shells_cluster_has_not_chosen_it(run, real):
    before = real.kv.put("before", "")
    run("""
def test_earlier(lockstep_empty):
    pass

@pytest.fixture(scope="module")
def service():
    os.environ["LOCKSTEP_ENDPOINTS"] = REAL.removeprefix("http://")
    with lockstep.connect() as own:
        yield own

def test_start(service, lockstep_empty):
    pass

def test_write(service, lockstep_node):
    assert_reaches(service, lockstep_node.endpoint)
""")
    assert real.kv.put("after", "") == before + 1
