"""A connection to a node that a test can cut."""

import selectors
import socket
import threading
from contextlib import suppress


class Link:
    """Forwards the connections of a loopback port to HOST:PORT. It is thread-safe."""

    def __init__(self, target: str) -> None:
        host, _, port = target.rpartition(":")
        self._target = (host, int(port))
        self._lock = threading.Lock()
        self._sockets: set[socket.socket] = set()
        self._is_cut = False
        listener = socket.create_server(("127.0.0.1", 0), backlog=1024)
        listener.setblocking(False)
        self.address = f"127.0.0.1:{listener.getsockname()[1]}"
        # Closing a listener does not wake its thread on every system.
        self._closer, closed = socket.socketpair()
        self._acceptor = threading.Thread(target=self._accept, args=(listener, closed), daemon=True)
        self._acceptor.start()

    def cut(self) -> None:
        with self._lock:
            self._is_cut = True
            _shut_down(*self._sockets)

    def restore(self) -> None:
        with self._lock:
            self._is_cut = False

    def close(self) -> None:
        self.cut()
        _shut_down(self._closer)
        self._closer.close()
        self._acceptor.join()

    def _accept(self, listener: socket.socket, closed: socket.socket) -> None:
        with listener, closed, selectors.DefaultSelector() as selector:
            selector.register(listener, selectors.EVENT_READ)
            selector.register(closed, selectors.EVENT_READ)
            while all(key.fileobj is listener for key, _ in selector.select()):
                with suppress(BlockingIOError, ConnectionError):
                    client, _ = listener.accept()
                    threading.Thread(target=self._forward, args=(client,), daemon=True).start()

    def _forward(self, client: socket.socket) -> None:
        with suppress(OSError), client, socket.create_connection(self._target, None) as node:
            client.setblocking(True)
            with self._lock:
                if self._is_cut:
                    return
                self._sockets |= {client, node}
            responses = threading.Thread(target=_copy, args=(node, client), daemon=True)
            responses.start()
            _copy(client, node)
            responses.join()
            with self._lock:
                self._sockets -= {client, node}


def _copy(source: socket.socket, sink: socket.socket) -> None:
    with suppress(OSError):
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(65536):
            sink.sendall(data)
    _shut_down(source, sink)


def _shut_down(*sockets: socket.socket) -> None:
    for each in sockets:
        with suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)
