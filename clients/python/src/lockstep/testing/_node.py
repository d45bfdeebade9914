"""A node process for tests."""

import http.client
import os
import shutil
import socket
import subprocess
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path

from .._client import Client
from .._settings import read_settings
from ._ambient import announce, check_environment
from ._control import Control
from ._server import find_server

# The first start of an installation creates its class cache, or even builds a checkout.
_START_TIMEOUT = 300
_PORT_TAKEN = 72
_PORT_ATTEMPTS = 5

# The input of this shell ends when the tests die, also by SIGKILL.
_REAPER = """trap '' HUP INT TERM; read -r _; kill -9 $1; rm -rf "$2" || { sleep 1; rm -rf "$2"; }
"""


class Node:
    """A cluster of one node, as a process with free loopback ports and temporary data.

    The constructor takes more options of `lockstep node`, but none for its id, addresses, data or
    TLS. It returns when the node has granted a lock, and raises RuntimeError if it does not start.
    So it does if LOCKSTEP_ENDPOINTS was set before the first node of the process.

    Attributes:
        endpoint: the URL for clients.
        etcd_endpoint: the URL for etcd's clients.
        zookeeper_connect_string: the address for ZooKeeper's clients.
    """

    def __init__(self, *options: str) -> None:
        check_environment()
        for _ in range(_PORT_ATTEMPTS):
            client, peer, self.zookeeper_connect_string = _free_addresses(3)
            self.endpoint = self.etcd_endpoint = f"http://{client}"
            addresses = [f"--client={client}", f"--peer={peer}", f"--cluster=n1={peer}"]
            with ExitStack() as cleanup:
                self._folder = Path(tempfile.mkdtemp(prefix="lockstep-node"))
                cleanup.callback(shutil.rmtree, self._folder, ignore_errors=True)
                self._control = cleanup.enter_context(closing(Control()))
                process = self._start([*addresses, *options], cleanup)
                if _await_ready(process, client):
                    self._take_lock()
                    cleanup.callback(announce(self.endpoint))
                    self._cleanup = cleanup.pop_all()
                    return
                log = self.log()
            # Another process can take a free port before the node listens on it.
            if process.returncode != _PORT_TAKEN:
                break
        raise RuntimeError(f"The Lockstep node did not become ready. Its log:\n{log}")

    def _start(self, options: list[str], cleanup: ExitStack) -> subprocess.Popen[bytes]:
        command, environment = find_server()
        command += ["node", "--id=n1", f"--data={self._folder / 'data'}", *options]
        environment["LOCKSTEP_ZOOKEEPER"] = self.zookeeper_connect_string
        environment["LOCKSTEP_TEST_CONTROL"] = str(self._control.port)
        with (self._folder / "log").open("wb") as log:
            node = subprocess.Popen(
                command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
            cleanup.callback(cleanup.enter_context(node).kill)
            shell = ["/bin/sh", "-c", _REAPER, "reaper", str(node.pid), str(self._folder)]
            reaper = subprocess.Popen(shell, stdin=subprocess.PIPE, stdout=log, stderr=log)
            cleanup.callback(cleanup.enter_context(reaper).kill)
        if reaper.stdin is not None:
            # A forked child would keep the pipe open after the death of the tests.
            os.register_at_fork(after_in_child=reaper.stdin.close)
        return node

    def _take_lock(self) -> None:
        """On a busy machine, the first acquire of a cold node can outlast a test's timeout."""
        with Client(read_settings({}, self.endpoint, timeout=_START_TIMEOUT)) as client:
            client.lock("lockstep-test-kit", ttl=_START_TIMEOUT).release()

    def clear(self) -> None:
        """Deletes all keys, leases, grants, waiters, periods, jobs, groups and persistent znodes.

        Clients stay connected, and lose their grants. Tokens, sequences and fences keep counting.
        """
        self._control.send("clear")

    def connect(self) -> Client:
        """Returns a new client, which the caller closes. It ignores the environment."""
        return Client(read_settings({}, self.endpoint))

    def log(self) -> str:
        """Returns everything that the node has logged so far."""
        return (self._folder / "log").read_text("utf-8", "replace")

    def close(self) -> None:
        """Kills the node and deletes its data. A second call has no effect."""
        self._cleanup.close()

    def __enter__(self) -> "Node":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _free_addresses(count: int) -> list[str]:
    with ExitStack() as stack:
        ports = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [f"127.0.0.1:{port.getsockname()[1]}" for port in ports]


def _await_ready(process: subprocess.Popen[bytes], address: str) -> bool:
    deadline = time.monotonic() + _START_TIMEOUT
    while process.poll() is None and time.monotonic() < deadline:
        try:
            with closing(http.client.HTTPConnection(address, timeout=2)) as probe:
                probe.request("GET", "/readyz")
                with probe.getresponse() as response:
                    if response.status == 200:
                        return True
        except (OSError, http.client.HTTPException):
            pass  # The node does not listen yet.
        time.sleep(0.05)
    return False
