"""The connection that a node opens to its test kit before it starts."""

import socket
import threading
from urllib.parse import quote


class Control:
    """Sends commands to the node. It is thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._listener.setblocking(False)
        self._socket: socket.socket | None = None
        self.port = self._listener.getsockname()[1]

    def send(self, *words: str) -> None:
        try:
            with self._lock:
                self._socket = self._socket or self._listener.accept()[0]
                self._socket.setblocking(True)
                self._socket.sendall(" ".join(map(quote, words)).encode() + b"\n")
                with self._socket.makefile(encoding="utf-8") as replies:
                    reply = replies.readline()
        except OSError:
            reply = ""
        if not reply.startswith("ok"):
            ended = "The node has ended. See its log."
            raise RuntimeError(reply.removeprefix("error ").strip() or ended)

    def close(self) -> None:
        self._listener.close()
        if self._socket:
            self._socket.close()
