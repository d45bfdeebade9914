"""Tests the fixtures. PytestIT runs this file with pytest."""

import socket

import pytest

import lockstep
from lockstep.testing import Node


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
