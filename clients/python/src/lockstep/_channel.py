"""A socket whose operations share one deadline, and which another thread can cancel.

The socket never blocks, and the waits are outside every handler for OSError. A TimeoutError from
a signal handler therefore reaches the program, and does not count as a fault of the network.
"""

import contextlib
import errno
import os
import select
import socket
import ssl
import struct
import sys
import time
from collections.abc import Callable
from functools import partial
from typing import Any, NamedTuple, TypeVar

from ._deadline import Deadline

T = TypeVar("T")

TIMED_OUT = "timed out"
TLS_FAILED = "TLS failed"
UNTRUSTED = "the client does not trust its certificate"
BROKEN = "no complete response"
CANNOT_CONNECT = "cannot connect"
NO_SOCKET = "the process cannot open a socket"
_READ_BYTES = 1 << 16
_NO_LINGER = struct.pack("hh" if sys.platform == "win32" else "ii", 1, 0)


class Address(NamedTuple):
    family: int
    location: tuple[Any, ...]


class NetworkError(Exception):
    """An attempt failed below HTTP. The text is the reason, in a few words."""


class Channel:
    """The bytes of one connection.

    Attributes:
        silence_max: makes each read set a new deadline.
        before_send: runs before any bytes leave, and may raise an exception to prevent that.
    """

    def __init__(self, sock: socket.socket, deadline: Deadline) -> None:
        self.deadline = deadline
        self.silence_max: float | None = None
        self.before_send: Callable[[], None] = lambda: None
        self._pid = os.getpid()
        self._socket = sock

    def connect(self, address: Address) -> None:
        sock = self._socket
        sock.setblocking(False)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        status = self._run(lambda: sock.connect_ex(address.location), CANNOT_CONNECT)
        if status in (errno.EINPROGRESS, errno.EWOULDBLOCK):
            self._await_socket(writing=True)
            status = sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if status != 0:
            raise NetworkError(CANNOT_CONNECT)

    def start_tls(self, tls: ssl.SSLContext, host: str) -> None:
        wrap = partial(tls.wrap_socket, do_handshake_on_connect=False)
        # The codec for a str would replace an exception from a signal handler.
        sock = self._run(lambda: wrap(self._socket, server_hostname=host.encode()), CANNOT_CONNECT)
        self._socket = sock
        self._run(sock.do_handshake, CANNOT_CONNECT)

    def send(self, data: bytes) -> None:
        """Sends a short request in one write, so that no deadline can pass in its middle."""
        rest = memoryview(data)
        while rest:
            rest = rest[self._run(partial(self._send, rest), BROKEN, writing=True) :]

    def receive(self) -> bytes:
        """Waits for bytes, and returns none if the peer has closed the connection."""
        if self.silence_max is not None:
            self.deadline = Deadline(time.monotonic() + self.silence_max, self.deadline.check)
        if self.deadline.has_passed():
            raise NetworkError(TIMED_OUT)
        return self._run(partial(self._socket.recv, _READ_BYTES), BROKEN)

    def is_quiet(self) -> bool:
        """An idle connection has nothing to read, unless the node has closed it."""
        return not _is_ready(self._socket, False, 0)

    def disconnect(self, discard_unsent: bool) -> None:
        """After a plain close, the kernel would go on to send what it has buffered."""
        if discard_unsent:
            with contextlib.suppress(NetworkError):
                option = (socket.SOL_SOCKET, socket.SO_LINGER, _NO_LINGER)
                self._run(lambda: self._socket.setsockopt(*option), BROKEN)
        self._socket.close()

    def _send(self, data: memoryview) -> int:
        self.before_send()
        return self._socket.send(data)

    def _run(self, operation: Callable[[], T], failure: str, writing: bool = False) -> T:
        while os.getpid() == self._pid:
            try:
                return operation()
            except OSError as error:
                # The system always sets errno, whereas a signal handler hardly ever does.
                if error.errno is None:
                    raise
                if isinstance(error, ssl.SSLWantReadError | ssl.SSLWantWriteError):
                    writing = isinstance(error, ssl.SSLWantWriteError)
                elif not isinstance(error, BlockingIOError):
                    raise NetworkError(_describe(error, failure)) from None
            self._await_socket(writing)
        raise NetworkError(failure)  # A forked greenlet must leave the data to its parent.

    def _await_socket(self, writing: bool) -> None:
        if not self.deadline.wait(partial(_is_ready, self._socket, writing)):
            raise NetworkError(TIMED_OUT)


def _is_ready(sock: socket.socket, writing: bool, timeout: float) -> bool:
    """The module `selectors` would swallow an InterruptedError from a signal handler."""
    if not hasattr(select, "poll"):
        readers, writers = ([], [sock]) if writing else ([sock], [])
        return any(select.select(readers, writers, [sock], timeout))
    poll = select.poll()
    poll.register(sock, select.POLLOUT if writing else select.POLLIN)
    return bool(poll.poll(timeout * 1000))


def _describe(error: OSError, otherwise: str) -> str:
    if isinstance(error, ssl.SSLCertVerificationError):
        return UNTRUSTED
    if isinstance(error, ssl.SSLError) and otherwise == CANNOT_CONNECT:
        return TLS_FAILED
    return otherwise
