"""Tests the fixtures. PytestIT runs this file with pytest."""

import functools
import os
import socket
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

import lockstep
from lockstep.testing import Node
from lockstep.testing._server import _heap_option


def assert_stale(client, grant):
    with pytest.raises(lockstep.LockstepError) as late:
        client.kv.put("late", "1", if_held=grant)
    assert late.value.code == "stale-token"


def test_cut_reaches_the_services_own_client_and_spares_others(lockstep_faults, lockstep_node):
    with lockstep.connect() as own, lockstep_node.connect() as other:
        grant = own.lock("cut", ttl=2)
        lockstep_faults.cut_off()
        other.lock("cut", wait=120).release()
        assert grant.stop.wait(120)
        lockstep_faults.reconnect()
        assert_stale(own, grant)


def test_revoked_grants_cannot_write(lockstep_client, lockstep_faults):
    name = "a b?%"
    for grant, revoke in (
        (lockstep_client.lock(name), lockstep_faults.revoke_lock),
        (lockstep_client.election(name).campaign(), lockstep_faults.revoke_leadership),
    ):
        revoke(name)
        assert_stale(lockstep_client, grant)
        with pytest.raises(RuntimeError, match="Nobody holds"):
            revoke(name)


@pytest.mark.parametrize("run", [1, 2])
def test_rival_takes_the_lock_until_the_test_ends(lockstep_client, lockstep_faults, run):
    grant = lockstep_client.lock("rival")
    lockstep_faults.rival_holds("rival").release()
    lockstep_faults.rival_holds("rival")
    assert_stale(lockstep_client, grant)
    with pytest.raises(lockstep.BusyError):
        lockstep_client.lock("rival")


def until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def test_rival_gives_up_on_a_reserved_lock(lockstep_client, lockstep_faults):
    lockstep_faults.rival_holds("other")
    cancel = threading.Event()
    with ThreadPoolExecutor() as pool:
        pool.submit(lockstep_client.lock, "reserved", "other", wait=120, cancel=cancel)
        until(lambda: lockstep_client.lock_status("reserved").queue_length == 1)
        with pytest.raises(RuntimeError, match="is reserved"):
            lockstep_faults.rival_holds("reserved")
        cancel.set()


@pytest.fixture(scope="module")
def cached_client():
    connect = functools.cache(lockstep.connect)
    yield connect
    connect().close()


@pytest.mark.parametrize("run", ["1", "2"])
def test_cached_client_works_in_each_test(lockstep_faults, cached_client, run):
    cached_client().kv.put("cached", run)
    lockstep_faults.cut_off()


@pytest.fixture
def service(lockstep_client):
    yield
    lockstep_client.lock("cleanup").release()


def test_faults_end_before_a_fixture_cleans_up(lockstep_faults, service):
    lockstep_faults.rival_holds("cleanup")
    lockstep_faults.cut_off()


def test_forked_child_does_not_keep_the_node_of_a_killed_run():
    script = """
import lockstep.testing, os
node = lockstep.testing.Node()
if os.fork() == 0:
    print(node._folder, flush=True)
os.read(0, 1)
"""
    command = [sys.executable, "-B", "-c", script]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as run:
        folder = run.stdout.readline().strip()
        assert os.path.exists(folder)
        run.kill()
        until(lambda: not os.path.exists(folder))


def test_heap_has_the_spellings_of_the_launcher():
    assert [_heap_option("1GiB"), _heap_option("512 MB")] == ["-Xmx1g", "-Xmx512m"]
    with pytest.raises(RuntimeError, match="LOCKSTEP_HEAP is '512'"):
        _heap_option("512")


def test_port_for_zookeeper_answers(lockstep_faults):
    host, port = lockstep_faults.zookeeper_connect_string.split(":")
    with socket.create_connection((host, int(port)), 120) as connection:
        connection.sendall(b"ruok")
        assert connection.recv(4) == b"imok"


@pytest.mark.parametrize("variable", ["LOCKSTEP_JAR", "LOCKSTEP_HOME"])
def test_missing_server_is_reported_with_the_remedy(monkeypatch, tmp_path, variable):
    monkeypatch.delenv("LOCKSTEP_JAR", raising=False)
    monkeypatch.setenv(variable, str(tmp_path))
    with pytest.raises(RuntimeError, match="Set LOCKSTEP_JAR"):
        Node()


def test_failed_start_shows_the_log():
    with pytest.raises(RuntimeError, match="--jurnal"):
        Node("--jurnal=file")


def test_revoked_claim_cannot_write(lockstep_client, lockstep_faults):
    claim = lockstep_client.once("a b+%", period="p")
    lockstep_faults.revoke_claim("a b+%")
    assert_stale(lockstep_client, claim)
    with pytest.raises(RuntimeError, match="nobody holds the shard 1"):
        lockstep_faults.revoke_shard("g", 1)
