"""Settings, durations, periods and clocks."""

import math
import pickle
import tempfile
import unittest
from datetime import timedelta
from pathlib import Path

import lockstep
from lockstep._clock import PortableClock
from lockstep._encoding import ttl_text
from lockstep._once import period_at
from lockstep._settings import read_settings


class SettingsTest(unittest.TestCase):
    def test_token_means_https_for_an_endpoint_without_a_scheme_except_at_loopback(self):
        remote = [
            "a:1",
            "10.0.0.1:1",
            "[1::1]:1",
            "localhost.example:1",
            "127.0.0.1.example:1",
            "0.0.0.0:1",
        ]
        plain = [
            "LocalHost:1",
            "127.0.0.1:1",
            "127.8.9.255:1",
            "[::1]:1",
            "[0:0:0:0:0:0:0:1]:1",
            "http://a:1",
        ]
        with tempfile.NamedTemporaryFile("w") as file:
            print("secret", file=file, flush=True)
            for environment, options in (
                ({}, {"token": "secret"}),
                ({}, {"token": lambda: "secret"}),
                ({}, {"token_file": file.name}),
                ({"LOCKSTEP_AUTH_TOKEN": "secret"}, {}),
                ({"LOCKSTEP_AUTH_TOKEN_FILE": file.name}, {}),
            ):
                nodes = read_settings(environment, remote + plain, **options).endpoints
                secure = [node.url for node in nodes if node.secure]
                self.assertEqual([f"https://{url}" for url in remote], secure)

    def test_other_spellings_give_the_same_endpoints(self):
        text = "\ufeff HTTP://a:1/ , b:2,,[::1]:3,https://c\r\n"
        endpoints = read_settings({"LOCKSTEP_ENDPOINTS": text}).endpoints
        self.assertEqual(
            [("a", 1, False), ("b", 2, False), ("::1", 3, False), ("c", 443, True)],
            [(node.host, node.port, node.secure) for node in endpoints],
        )

    def test_arguments_override_the_environment(self):
        environment = {"LOCKSTEP_ENDPOINTS": "a:1", "LOCKSTEP_AUTH_TOKEN": "old"}
        settings = read_settings(environment, ["b:2"], token=" secret\n")
        self.assertEqual(("https://b:2", "secret"), (settings.endpoints[0].url, settings.token))
        self.assertNotIn("secret", repr(settings))

    def test_wrong_variable_is_named(self):
        urls = ["ftp://a", "a:b", "a:99999", "a:0", "a/v1", "a b", "a:1\nb", "[::1", "u:p@a", ","]
        wrong = [("LOCKSTEP_ENDPOINTS", url) for url in urls]
        wrong += [("LOCKSTEP_AUTH_TOKEN", "Bearer x"), ("LOCKSTEP_CERTS", "/no/such/folder")]
        wrong += [("LOCKSTEP_AUTH_TOKEN_FILE", path) for path in ("/no/such/file", "/dev/null")]
        for variable, value in wrong:
            with self.subTest(value), self.assertRaisesRegex(ValueError, f"^{variable}"):
                read_settings({variable: value})

    def test_wrong_argument_is_named(self):
        wrong = {"endpoints": [], "token": "", "timeout": math.inf, "owner": "ü" * 129}
        for argument, value in wrong.items():
            with self.subTest(argument), self.assertRaisesRegex(ValueError, f"^{argument}"):
                read_settings({}, **{argument: value})

    def test_token_file_yields_to_a_token(self):
        with tempfile.NamedTemporaryFile() as file:
            Path(file.name).write_bytes(b"\xef\xbb\xbf file\r\n")
            variables = {"LOCKSTEP_AUTH_TOKEN_FILE": file.name}
            self.assertEqual("file", read_settings(variables).token.first)
            variables["LOCKSTEP_AUTH_TOKEN"] = "text"
            self.assertEqual("text", read_settings(variables).token)
            self.assertEqual("file", read_settings(variables, token_file=file.name).token.first)
            with self.assertRaisesRegex(ValueError, "only one"):
                read_settings({}, token="text", token_file=file.name)

    def test_damaged_certificate_is_named(self):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "ca.crt").write_text("-----BEGIN CERTIFICATE-----", encoding="utf-16")
            with self.assertRaisesRegex(ValueError, r"ca\.crt, which must be PEM in UTF-8"):
                read_settings({}, certificates=folder)
            Path(folder, "ca.crt").write_text("-----BEGIN CERTIFICATE-----")
            with self.assertRaisesRegex(ValueError, r"certificates: cannot use .*ca\.crt"):
                read_settings({}, certificates=folder)


class DurationTest(unittest.TestCase):
    def test_duration_is_never_shortened(self):
        durations = [1.1, 1.0001, timedelta(seconds=1, microseconds=1), timedelta(days=2)]
        self.assertEqual(
            ["1100ms", "1001ms", "1001ms", "172800000ms"], list(map(ttl_text, durations))
        )

    def test_wrong_duration_is_refused_with_its_name(self):
        for duration in (-1, math.nan, math.inf, "15s", True):
            with self.subTest(duration), self.assertRaisesRegex((ValueError, TypeError), "^ttl"):
                ttl_text(duration)

    def test_periods_have_the_names_of_the_java_client(self):
        self.assertEqual("2023-11-14T00:00:00Z", period_at(1_700_000_000, timedelta(days=1)))
        self.assertEqual("1970-01-01T00:00:01.500Z", period_at(2, 1.5))


class PortableClockTest(unittest.TestCase):
    def test_suspension_counts_and_clock_that_is_set_back_does_not(self):
        monotonic, wall = 10, 1000
        clock = PortableClock(lambda: monotonic, lambda: wall)
        wall += 60
        self.assertEqual(70, clock())
        monotonic, wall = 11, 0
        self.assertEqual(71, clock())
        wall += 5
        self.assertEqual(76, clock())


class ErrorTest(unittest.TestCase):
    def test_error_passes_between_processes(self):
        error = lockstep.UnavailableError("no-leader", "No leader.", "unknown", 503)
        copy = pickle.loads(pickle.dumps(error))
        self.assertEqual((type(error), vars(error)), (type(copy), vars(copy)))
