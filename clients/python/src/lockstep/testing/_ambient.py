"""Keeps a test away from the cluster of the developer's shell."""

import os
from contextlib import ExitStack
from dataclasses import replace

from .._settings import read_settings
from .._transport import ambient_clients

_CREDENTIALS = ("LOCKSTEP_CERTS", "LOCKSTEP_AUTH_TOKEN", "LOCKSTEP_AUTH_TOKEN_FILE")

kit_endpoints: set[str] = set()
"""The URLs of all nodes and links of the kit. A client of one of them stays there."""


def redirect(endpoint: str, undo: ExitStack) -> None:
    """Points the environment at a test node, and the clients that have already read it."""
    if os.environ.get("LOCKSTEP_ENDPOINTS") not in kit_endpoints:
        for name, value in {**dict.fromkeys(_CREDENTIALS), "LOCKSTEP_ENDPOINTS": endpoint}.items():
            undo.callback(_set, name, os.environ.get(name))
            _set(name, value)
    endpoints = read_settings({}, endpoint).endpoints
    for client in list(ambient_clients):
        if client.settings.endpoints[0].url not in kit_endpoints:
            undo.callback(client.use, client.settings)
            client.use(replace(client.settings, endpoints=endpoints, tls=None, token=None))


def _set(name: str, value: str | None) -> None:
    if value is None:
        os.environ.pop(name, None)
    else:
        os.environ[name] = value
