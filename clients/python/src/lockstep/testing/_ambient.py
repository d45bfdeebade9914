"""Leads the clients of a test to its node."""

import os
import weakref
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace

from .._settings import Settings, read_settings
from .._transport import Transport, ambient_clients

_ENDPOINTS = "LOCKSTEP_ENDPOINTS"
_CREDENTIALS = ("LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE")
# Lists the running nodes and links of all kits, so that the kit of a child process accepts them.
_TEST_NODES = "_LOCKSTEP_TEST_NODES"
_AT_IMPORT = dict(os.environ)

Variables = dict[str, str | None]

kit_endpoints: set[str] = set()
"""The URLs of all nodes and links of the kit. A client of one of them stays there."""


def refuse_other_cluster(environment: Mapping[str, str]) -> None:
    """A test could pass the value to a client, and so change the cluster that it names."""
    value = environment.get(_ENDPOINTS, "").strip()
    if value and value not in environment.get(_TEST_NODES, "").split():
        raise RuntimeError(
            f"{_ENDPOINTS} was set before the test kit began, so a test could change that cluster."
            f" Run the tests without it, as in: env -u {_ENDPOINTS} pytest"
        )


def check_environment() -> None:
    """From the first node on, the variable belongs to the tests."""
    if not kit_endpoints:
        refuse_other_cluster(_AT_IMPORT)
        refuse_other_cluster(os.environ)


def announce(endpoint: str) -> Callable[[], None]:
    """Marks a URL as one of the kit. Returns the function that the end of its node calls."""

    def withdraw() -> None:
        listed = os.environ.get(_TEST_NODES, "").split()
        _set(_TEST_NODES, " ".join(each for each in listed if each != endpoint) or None)

    kit_endpoints.add(endpoint)
    _set(_TEST_NODES, f"{os.environ.get(_TEST_NODES, '')} {endpoint}".strip())
    return withdraw


class Redirection:
    """Points the environment at a test node, and the clients that have already read it."""

    def __init__(self) -> None:
        self.is_active = False
        self._endpoints: set[str] = set()
        self._replaced: Variables = {}
        self._seen: Variables = {}
        self._set_by: dict[object, Variables] = {}
        self._moved = weakref.WeakSet[Transport]()

    def begin(self, endpoint: str) -> None:
        self.is_active = True
        self._endpoints.add(endpoint)
        if os.environ.get(_ENDPOINTS) not in kit_endpoints - self._endpoints:
            for name, value in {**dict.fromkeys(_CREDENTIALS), _ENDPOINTS: endpoint}.items():
                present = os.environ.get(name)
                if present != value and present not in self._values_of_fixtures(name):
                    if present not in self._endpoints:
                        self._replaced[name] = present
                    _set(name, value)
        self.watch_variables()
        for client in list(ambient_clients):
            self._move(client, endpoint)

    def end(self) -> None:
        """Restores each variable that no test has set. The clients stay where they are."""
        present = os.environ.get(_ENDPOINTS)
        is_deleted = present is None and None not in self._values_of_fixtures(_ENDPOINTS)
        if _ENDPOINTS in self._replaced and (
            present in self._endpoints or (is_deleted and self.is_active)
        ):
            _set(_ENDPOINTS, self._replaced[_ENDPOINTS])
        if os.environ.get(_ENDPOINTS) not in kit_endpoints:
            for name in self._replaced.keys() & _CREDENTIALS:
                if name not in os.environ and None not in self._values_of_fixtures(name):
                    _set(name, self._replaced.pop(name))
        self.is_active = False

    def watch_variables(self) -> None:
        self._seen = {name: os.environ.get(name) for name in (_ENDPOINTS, *_CREDENTIALS)}

    def keep_changes(self, fixture: object) -> None:
        """The values that were set since `watch_variables` stay until `forget`."""
        before = self._seen
        self.watch_variables()
        self._set_by[fixture] = dict(self._seen.items() - before.items())

    def forget(self, fixture: object) -> None:
        self._set_by.pop(fixture, None)

    def _values_of_fixtures(self, name: str) -> list[str | None]:
        return [values[name] for values in self._set_by.values() if name in values]

    def _move(self, client: Transport, endpoint: str) -> None:
        url = client.settings.endpoints[0].url
        is_chosen = url in kit_endpoints or self._is_chosen_by_fixture(client.settings)
        if url == endpoint or (is_chosen and client not in self._moved):
            return
        self._moved.add(client)
        endpoints = read_settings({}, endpoint).endpoints
        client.use(replace(client.settings, endpoints=endpoints, tls=None, token=None))

    def _is_chosen_by_fixture(self, settings: Settings) -> bool:
        for value in filter(None, self._values_of_fixtures(_ENDPOINTS)):
            with suppress(ValueError):
                chosen, own = read_settings({}, value).endpoints[0], settings.endpoints[0]
                if (chosen.host, chosen.port) == (own.host, own.port):
                    return True
        return False


def _set(name: str, value: str | None) -> None:
    if value is None:
        os.environ.pop(name, None)
    else:
        os.environ[name] = value
