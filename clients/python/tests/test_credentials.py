"""Tokens and certificates that change while the client runs."""

import contextlib
import itertools
import queue
import shutil
import socketserver
import ssl
import subprocess
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import lockstep
from proxy import Proxy
from support import BOUND, TTL, NodeTestCase, ScriptedNode, TestCase, wait_until


class PlainPortTest(TestCase):
    def test_https_at_a_plain_port_says_to_write_http(self):
        test, attempts = self, itertools.count()

        class Refusal(socketserver.StreamRequestHandler):
            def handle(self):
                test.jumped = 3600 * next(attempts)  # The second attempt is the last.
                with contextlib.suppress(ConnectionError):
                    self.wfile.write(b"HTTP/1.1 400 No\r\n\r\n")
                    self.rfile.read()

        with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Refusal) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            client = self.connect(f"https://127.0.0.1:{server.server_address[1]}")
            try:
                with self.assertRaisesRegex(lockstep.UnavailableError, "endpoint with http://"):
                    client.kv.get("a")
            finally:
                client.close()
                server.shutdown()


class FolderTestCase(NodeTestCase):
    def setUp(self):
        super().setUp()
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)


class TokenTest(FolderTestCase):
    def setUp(self):
        super().setUp()
        self.file = self.folder / "token"
        self.proxy = Proxy(self)
        self.renew("secret-1")
        self.client = self.connect(self.proxy.url, token_file=self.file)

    def renew(self, token):
        self.file.write_text(f"{token}\n")
        self.proxy.user = token

    def uses(self, client, token):
        client.kv.get(self.name)
        return self.proxy.users[-1] == token

    def test_changed_file_is_read_without_a_401(self):
        self.proxy.user = None
        self.assertTrue(self.uses(self.client, "secret-1"))
        self.file.write_text("secret-2")
        wait_until(lambda: self.uses(self.client, "secret-2"))

    def test_file_may_have_a_byte_order_mark_or_be_the_response_that_created_the_token(self):
        for content in ("\ufeffsecret-1\r\n", '{"token":"secret-1"}'):
            self.file.write_text(content, encoding="utf-8")
            self.assertTrue(
                self.uses(self.connect(self.proxy.url, token_file=self.file), "secret-1")
            )

    def test_file_in_utf16_is_refused_by_name(self):
        file = self.file.with_name("wide")
        for encoding in ("utf-16", "utf-16-le"):
            file.write_text("secret-1\r\n", encoding=encoding)
            with self.assertRaisesRegex(ValueError, "wide is not text in UTF-8. Save it"):
                self.connect(self.proxy.url, token_file=file)

    def test_write_and_renewal_use_the_new_token_after_a_401(self):
        with self.client.lock(self.name, ttl=TTL) as grant:
            self.renew("secret-2")
            self.assertEqual(1, self.client.kv.add(self.name))
            self.renew("secret-3")
            self.jumped += 0.7 * TTL
            wait_until(lambda: grant.remaining > TTL / 2)

    def test_half_written_file_leaves_the_last_token_and_no_secret_in_the_log(self):
        self.client.kv.get(self.name)
        with self.assert_logged("keeps its last credentials", "old ones") as lines:
            self.file.write_text("secret with blanks")
            wait_until(lambda: self.uses(self.client, "secret-1") and "token_file" in str(lines))
            self.file.write_text("secret-")
            wait_until(lambda: self.uses(self.client, "secret-1") and "secret-" in self.proxy.users)
        self.assertNotIn("secret", str(lines))

    def test_token_that_stays_wrong_is_reported(self):
        self.proxy.user = "other"
        with self.assert_code("unauthenticated") as raised:
            self.client.kv.put(self.name, "")
        self.assertEqual("not_applied", raised.exception.outcome)

    def test_wait_outlasts_a_late_renewal_of_its_token(self):
        with ThreadPoolExecutor(1) as thread:
            with self.ls.lock(self.name, ttl=TTL):
                self.proxy.refuse = "ticket="
                result = thread.submit(self.client.lock, self.name, wait=TTL, ttl=TTL)
                wait_until(lambda: self.proxy.count("ticket="))
                self.proxy.user, self.proxy.refuse = "secret-2", None
                # An ordinary call gives up sooner.
                requests = len(self.proxy.requests)
                wait_until(lambda: result.done() or len(self.proxy.requests) > requests + 7)
                self.renew("secret-2")
            result.result(BOUND).release()

    def test_watch_resumes_with_the_new_token(self):
        change = {"event": "change", "revision": 5, "events": []}
        denied = {"event": "denied", "code": "unauthenticated"}
        node = ScriptedNode(self, (200, denied), (401, denied), (200, change))
        node.response_headers["Lockstep-Revision"] = "4"
        with self.connect(node.url, token_file=self.file).watch("a", from_revision=5) as watch:
            self.renew("secret-2")
            self.assertEqual(5, next(watch).revision)
        self.assertEqual("Bearer secret-2", node.requests[-1].headers["Authorization"])

    def test_slow_callable_does_not_block_renewals_and_is_awaited_after_a_401(self):
        tokens, calls = queue.SimpleQueue(), []
        tokens.put("secret-1")

        def supply():
            calls.append(threading.current_thread())
            return tokens.get()

        client = self.connect(self.proxy.url, token=supply)
        with client.lock(self.name, ttl=TTL) as grant, ThreadPoolExecutor(1) as thread:
            wait_until(lambda: self.uses(client, "secret-1") and len(calls) > 1)
            self.jumped += 0.7 * TTL
            wait_until(lambda: grant.remaining > TTL / 2)
            self.proxy.user = "secret-2"
            add = thread.submit(client.kv.add, self.name)
            wait_until(lambda: self.proxy.count(":add"))
            tokens.put("secret-2")
            self.assertEqual(1, add.result(BOUND))
        self.assertNotIn(threading.current_thread(), calls)

    def test_exception_of_the_callable_is_the_cause_and_stays_out_of_the_log(self):
        def supply():
            raise KeyError("secret")

        with self.assert_logged("KeyError") as lines, self.assert_code("unauthenticated") as raised:
            self.connect(self.proxy.url, token=supply).kv.get(self.name)
        self.assertIsInstance(raised.exception.__cause__, KeyError)
        self.assertNotIn("secret", f"{lines} {raised.exception}")


class CertificateTest(FolderTestCase):
    def setUp(self):
        super().setUp()
        for name in ("node", "old", "new"):
            command = (
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
                f" -subj /CN={name} -addext subjectAltName=IP:127.0.0.1"
                f" -keyout {name}.key -out {name}.crt"
            )
            subprocess.run(command.split(), cwd=self.folder, check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "node.crt", self.folder / "node.key")
        tls.verify_mode = ssl.CERT_REQUIRED
        for name in ("old.crt", "new.crt"):
            tls.load_verify_locations(self.folder / name)
        self.proxy = Proxy(self, tls)
        self.install({"ca.crt": "node.crt", "tls.crt": "old.crt", "tls.key": "old.key"})

    def install(self, files):
        for target, source in files.items():
            shutil.copy(self.folder / source, self.folder / target)

    def test_client_keeps_its_certificate_until_the_new_one_is_complete(self):
        client = self.connect(self.proxy.url, certificates=self.folder)
        self.proxy.user = "old"
        with self.assert_logged() as lines:
            self.install({"tls.crt": "new.crt"})
            wait_until(lambda: client.kv.put(self.name, "") and "tls.key" in str(lines))
        self.install({"tls.key": "new.key"})
        self.proxy.user = "new"
        self.assertIsNotNone(client.kv.get(self.name))

    def test_wait_fails_at_once_if_the_client_trusts_no_node(self):
        self.install({"ca.crt": "old.crt"})
        client = self.connect(self.proxy.url, certificates=self.folder)
        with ThreadPoolExecutor(1) as thread:
            result = thread.submit(client.lock, self.name, wait=2 * BOUND)
            self.assertRaisesRegex(lockstep.UnavailableError, "ca.crt", result.result, BOUND)
