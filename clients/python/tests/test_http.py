"""The client's messages of HTTP, compared with those of http.client."""

import http.client
import io
import random
import unittest
from unittest import mock

from lockstep._channel import NetworkError
from lockstep._http import Incoming, format_request
from lockstep._settings import Endpoint

OK = b"HTTP/1.1 200 OK\r\n"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
RESPONSES = [
    OK + b"Content-Length: 5\r\nA: 1\r\na:2\r\nB: \xe4: b\r\n\r\nab\r\nc",
    OK + b"Content-Length: 0\r\n\r\n",
    OK + b"Content-Length: 1\r\nContent-Length: 1\r\n\r\na",
    OK + b"Content-Length: 1\r\nConnection: Close\r\n\r\na",
    OK + b"Content-Length: -1\r\n\r\nuntil the end",
    OK + b"\r\nuntil\r\n\r\nthe end",
    OK + b"Content-Length: 1\r\nTransfer-Encoding: Chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n",
    CHUNKED + b"3\r\n1\r\n\r\nA;x=y\r\n0123456789\r\n01 \r\n0\r\n0\r\nTrailer: 1\r\n\r\n",
    b"HTTP/1.1 100 Continue\r\nA: 1\r\n\r\nHTTP/1.1 404\nContent-Length: 1\n\na",
    b"HTTP/1.1 204 No Content\r\n\r\n",
    b"HTTP/1.0 200 OK\r\nContent-Length: 1\r\n\r\na",
    b"HTTP/1.0 200 OK\r\nContent-Length: 1\r\nConnection: Keep-Alive\r\n\r\na",
]


def in_pieces(content: bytes, seed: int) -> list[bytes]:
    generator, pieces = random.Random(seed), []
    while content:
        size = generator.randint(1, 1 + seed)
        pieces.append(content[:size])
        content = content[size:]
    return pieces


def incoming(pieces: list[bytes]) -> Incoming:
    return Incoming(lambda: pieces.pop(0) if pieces else b"")


def body_of(response: Incoming) -> bytes:
    return b"".join(iter(response.read, b""))


class HttpTest(unittest.TestCase):
    def test_response_is_read_as_by_the_standard_library_however_it_arrives(self) -> None:
        for content in RESPONSES:
            expected = http.client.HTTPResponse(
                mock.Mock(makefile=lambda _, c=content: io.BytesIO(c))
            )
            expected.begin()
            headers = {name.lower(): expected.getheader(name) for name in expected.headers}
            whole = (expected.status, headers, expected.read(), not expected.will_close, [])
            for seed in range(100):
                pieces = in_pieces(content, seed)
                response = incoming(pieces)
                body, is_reusable = body_of(response), response.allows_next_request()
                actual = (response.status, response.headers, body, is_reusable, pieces)
                self.assertEqual(whole, actual, (content, seed))

    def test_read_returns_all_chunks_that_have_arrived_and_waits_for_no_more(self) -> None:
        for rest in (b"", b"\r", b"\r\n", b"\r\n1", b"\r\n1\r\n", b"\r\n0\r\n", b"\r\nwrong\r\n"):
            pieces = [CHUNKED + b"1\r\na\r\n2\r\nbc" + rest, b"later"]
            response = incoming(pieces)
            self.assertEqual((b"abc", [b"later"]), (response.read(), pieces))
            self.assertFalse(response.allows_next_request())

    def test_malformed_or_incomplete_response_is_a_network_error(self) -> None:
        for content in [
            b"",
            b"SSH-2.0\r\n",
            b"HTTP/1.1 2000 OK\r\n\r\n",
            b"HTTP/1.1 100 Continue\r\n\r\n" * 100 + OK + b"\r\n",
            OK + b"A: " + b"a" * (2 << 20) + b"\r\n\r\n",
            OK + b"Content-Length: 2\r\n\r\na",
            *(CHUNKED + end for end in (b"", b"2\r\na", b"1\r\na\r\n", b"-1\r\n", b"1\r\nax\r\n")),
        ]:
            pieces = [content[at : at + 65_536] for at in range(0, len(content), 65_536)]
            with self.subTest(content[:80]), self.assertRaises(NetworkError):
                body_of(incoming(pieces))

    def test_request_is_written_as_by_the_standard_library(self) -> None:
        headers = {"Accept": "a/b", "If-Lock": "a;token=1"}
        for host, port in (("node", 80), ("127.0.0.1", 443), ("::1", 8400)):
            for method, body in (("GET", None), ("POST", None), ("DELETE", b""), ("PUT", b"\n")):
                connection, sent = http.client.HTTPConnection(host, port), []
                connection.sock = mock.Mock(sendall=sent.append)
                connection.request(method, "/a?b", body, headers)
                endpoint = Endpoint("", host, port, secure=False)
                actual = format_request(method, "/a?b", endpoint, headers, body)
                self.assertEqual(b"".join(sent), actual)

    def test_header_with_a_line_break_is_refused(self) -> None:
        endpoint = Endpoint("", "node", 80, secure=False)
        for value in ("a\nb", "a\rb"):
            self.assertRaises(ValueError, format_request, "GET", "/", endpoint, {"A": value}, None)
