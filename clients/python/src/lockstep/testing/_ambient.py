"""Keeps a test away from the cluster of the developer's shell."""

import os
import re
import weakref
from contextlib import suppress
from dataclasses import replace

from .._lease import Lease
from .._settings import Settings, read_settings
from .._transport import Transport, ambient_clients

_ENDPOINTS = "LOCKSTEP_ENDPOINTS"
_CREDENTIALS = ("LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE")

Variables = dict[str, str | None]

kit_endpoints: set[str] = set()
"""The URLs of all nodes and links of the kit. A client of one of them stays there."""


class Redirection:
    """Points the environment at a test node, and the clients that have already read it."""

    def __init__(self, shell_endpoints: str) -> None:
        self._of_shell = _addresses(shell_endpoints)
        self.is_active = False
        self._endpoints: set[str] = set()
        self._replaced: Variables = {}
        self._seen: Variables = {}
        self._set_by: dict[object, Variables] = {}
        self._homes = weakref.WeakKeyDictionary[Transport, Settings]()

    def begin(self, endpoint: str, running: list[str]) -> None:
        """`running` has the endpoints of all nodes that have not ended."""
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
            self._move(client, endpoint, running)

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
        self.end_refusals()

    def end_refusals(self) -> None:
        for client in list(ambient_clients):
            client.misses_test_node = False

    def return_clients(self) -> None:
        """A client with a lease stays, because it would repair that lease in its own cluster."""
        for client in list(self._homes):
            if not client.holdings():
                client.use(self._homes.pop(client))

    def watch_variables(self) -> None:
        self._seen = {name: os.environ.get(name) for name in (_ENDPOINTS, *_CREDENTIALS)}

    def keep_changes(self, fixture: object) -> None:
        """The values that were set since `watch_variables` stay until `forget`."""
        before = self._seen
        self.watch_variables()
        changes = dict(self._seen.items() - before.items())
        # A service may load the shell's cluster from a file, in another spelling.
        if self._of_shell & _addresses(changes.get(_ENDPOINTS) or ""):
            del changes[_ENDPOINTS]
        self._set_by[fixture] = changes

    def forget(self, fixture: object) -> None:
        self._set_by.pop(fixture, None)

    def _values_of_fixtures(self, name: str) -> list[str | None]:
        return [values[name] for values in self._set_by.values() if name in values]

    def _move(self, client: Transport, endpoint: str, running: list[str]) -> None:
        url = client.settings.endpoints[0].url
        if client in self._homes:
            if url == endpoint or (url in running and _needs_its_cluster(client)):
                return
        elif url in kit_endpoints or self._is_chosen_by_fixture(client.settings):
            return
        elif _needs_its_cluster(client):
            client.misses_test_node = True
            return
        client.misses_test_node = False
        self._homes.setdefault(client, client.settings)
        endpoints = read_settings({}, endpoint).endpoints
        client.use(replace(client.settings, endpoints=endpoints, tls=None, token=None))

    def _is_chosen_by_fixture(self, settings: Settings) -> bool:
        for value in filter(None, self._values_of_fixtures(_ENDPOINTS)):
            with suppress(ValueError):
                chosen, own = read_settings({}, value).endpoints[0], settings.endpoints[0]
                if (chosen.host, chosen.port) == (own.host, own.port):
                    return True
        return False


def _needs_its_cluster(client: Transport) -> bool:
    """It holds a grant or waits for one. Without any response so far, it is in no queue."""
    return bool(client.cluster.id) and any(type(held) is not Lease for held in client.holdings())


def _addresses(endpoints: str) -> set[str]:
    return set(re.findall(r"[^\s,/]+", re.sub("https?://", "", endpoints.lower())))


def _set(name: str, value: str | None) -> None:
    if value is None:
        os.environ.pop(name, None)
    else:
        os.environ[name] = value
