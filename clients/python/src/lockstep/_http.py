"""The messages of HTTP/1.1.

The module http.client needs more time for the head of a response than the client for the rest of
a call, and it cannot return just the part of a body that has arrived.

Patterns check each number, because a handler for ValueError could swallow that of a signal.
"""

import re
import sys
from collections.abc import Callable, Mapping

from ._channel import BROKEN, NetworkError
from ._settings import Endpoint

_DEFAULT_PORT = 80
_HEAD_BYTES_MAX = 1 << 20
_INTERIM_RESPONSES_MAX = 100
_UNTIL_CLOSE = sys.maxsize
_LINE_END = re.compile(rb"\n")
_EMPTY_LINE = re.compile(rb"^\r?\n", re.MULTILINE)
_STATUS_LINE = re.compile(rb"HTTP/1\.(\d)\s+([1-9]\d\d)\s")
_LENGTH = re.compile(r"([0-9]{1,18})(?:,|$)")
# The line break in front ends the previous chunk.
_CHUNK_HEAD = re.compile(rb"(?:\r\n)?([0-9a-fA-F]+)[ \t]*(?:;.*)?\r?\n")


def format_request(
    method: str, target: str, endpoint: Endpoint, headers: Mapping[str, str], body: bytes | None
) -> bytes:
    """Raises ValueError if a part has a line break."""
    host = f"[{endpoint.host}]" if ":" in endpoint.host else endpoint.host
    port = "" if endpoint.port == _DEFAULT_PORT else f":{endpoint.port}"
    lines = [f"{method} {target} HTTP/1.1", f"Host: {host}{port}", "Accept-Encoding: identity"]
    if body is not None or method in ("POST", "PUT", "PATCH"):
        lines.append(f"Content-Length: {len(body or b'')}")
    lines += [f"{name}: {value}" for name, value in headers.items()]
    text = "".join(lines)
    if "\r" in text or "\n" in text:
        raise ValueError("A header of the request has a line break. Remove it.")
    return "\r\n".join([*lines, "\r\n"]).encode("latin-1") + (body or b"")


class Incoming:
    """One response. The constructor reads its head. A malformed response raises NetworkError.

    Attributes:
        headers: has names in lower case. A comma joins the values of a repeated header.
    """

    def __init__(self, receive: Callable[[], bytes]) -> None:
        """`receive` waits for more bytes, and returns none when the peer has closed."""
        self._receive = receive
        self._buffer, self._position = b"", 0
        is_old, self.status, self.headers = self._read_final_head()
        self._has_chunks = self.headers.get("transfer-encoding", "").lower() == "chunked"
        self._left = self._first_length()  # The unread bytes of the body or of the present chunk.
        self._ends_at_close = self._left == _UNTIL_CLOSE
        options = self.headers.get("connection", "").lower()
        self._stays_open = "keep-alive" in options if is_old else "close" not in options

    def allows_next_request(self) -> bool:
        return self._stays_open and not (self._left or self._has_chunks)

    def read(self) -> bytes:
        """Waits for more of the body, and returns all that has arrived, or nothing at its end."""
        if self._has_chunks and not self._left:
            self._read_chunk_head()
        if not self._left:
            return b""
        if self._position == len(self._buffer) and not self._fill():
            if self._ends_at_close:
                return b""
            raise NetworkError(BROKEN)
        parts = [self._take_content()]
        while self._has_chunks and (head := _CHUNK_HEAD.match(self._buffer, self._position)):
            if not (size := int(head[1], 16)):
                break  # The trailers may not have arrived.
            self._position, self._left = head.end(), size
            parts.append(self._take_content())
        return b"".join(parts)

    def _read_final_head(self) -> tuple[bool, int, dict[str, str]]:
        """Returns whether the version is 1.0, the status and the headers."""
        for _ in range(_INTERIM_RESPONSES_MAX):
            if not (start := _STATUS_LINE.match(self._read_through(_LINE_END))):
                break
            status, headers = int(start[2]), self._read_fields()
            if status >= 200 or status == 101:
                return start[1] == b"0", status, headers
        raise NetworkError(BROKEN)

    def _read_fields(self) -> dict[str, str]:
        fields: dict[str, str] = {}
        for line in self._read_through(_EMPTY_LINE).decode("latin-1").split("\n"):
            name, colon, value = line.partition(":")
            if colon:
                name, value = name.lower(), value.strip()
                fields[name] = f"{fields[name]}, {value}" if name in fields else value
        return fields

    def _first_length(self) -> int:
        if self._has_chunks or self.status in (101, 204, 304):
            return 0
        length = _LENGTH.match(self.headers.get("content-length", ""))
        return int(length[1]) if length else _UNTIL_CLOSE

    def _read_chunk_head(self) -> None:
        line = self._read_through(_LINE_END)
        if line == b"\r\n":
            line = self._read_through(_LINE_END)
        if not (head := _CHUNK_HEAD.match(line)):
            raise NetworkError(BROKEN)
        self._left = int(head[1], 16)
        if not self._left:
            self._read_fields()
            self._has_chunks = False

    def _read_through(self, end: re.Pattern[bytes]) -> bytes:
        """Returns the rest if the peer closes before the end."""
        while not (found := end.search(self._buffer, self._position)):
            if len(self._buffer) - self._position > _HEAD_BYTES_MAX:
                raise NetworkError(BROKEN)
            if not self._fill():
                break
        start, self._position = self._position, found.end() if found else len(self._buffer)
        return self._buffer[start : self._position]

    def _take_content(self) -> bytes:
        content = self._buffer[self._position : self._position + self._left]
        self._position += len(content)
        self._left -= len(content)
        return content

    def _fill(self) -> bool:
        received = self._receive()
        self._buffer, self._position = self._buffer[self._position :] + received, 0
        return bool(received)
