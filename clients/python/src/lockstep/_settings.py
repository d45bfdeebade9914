"""Validates the settings of a client, and takes the missing ones from the environment."""

import os
import re
import socket
import ssl
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlsplit

from ._clock import Clock, system_clock
from ._encoding import Duration, seconds

_DEFAULT_ENDPOINTS = "127.0.0.1:8400,127.0.0.1:8401,127.0.0.1:8402"
_URL = re.compile(r"https?://([\w-]+(\.[\w-]+)*\.?|\[[\da-f:.]+\])(:\d+)?/?", re.ASCII | re.I)
_FOLDER_ADVICE = "Give the folder that 'lockstep certs user' wrote."


@dataclass(frozen=True)
class Endpoint:
    url: str
    host: str
    port: int
    secure: bool


@dataclass(frozen=True)
class Settings:
    endpoints: tuple[Endpoint, ...]
    tls: ssl.SSLContext | None
    token: str | None = field(repr=False)
    timeout: float
    owner: str | None
    clock: Clock = field(default_factory=system_clock)

    def owner_name(self) -> str:
        return self.owner or f"{os.getpid()}@{socket.gethostname()}"


def read_settings(
    environment: Mapping[str, str],
    endpoints: str | Iterable[str] | None = None,
    certificates: str | os.PathLike[str] | None = None,
    token: str | None = None,
    timeout: Duration = 10,
    owner: str | None = None,
) -> Settings:
    """Raises ValueError with the name of the argument or variable that is wrong."""

    def choose(argument: str, value: str | None, variable: str) -> tuple[str, str | None]:
        if value is not None:
            return argument, value
        return variable, _trim(environment.get(variable, "")) or None

    if endpoints is not None and not isinstance(endpoints, str):
        endpoints = ",".join(endpoints)
    urls_setting, urls = choose("endpoints", endpoints, "LOCKSTEP_ENDPOINTS")
    folder = None if certificates is None else os.fspath(certificates)
    folder_setting, folder = choose("certificates", folder, "LOCKSTEP_CERTS")
    token_setting, token = choose("token", token, "LOCKSTEP_AUTH_TOKEN")

    nodes = tuple(
        _endpoint(urls_setting, _trim(url), "http" if folder is None else "https")
        for url in (_DEFAULT_ENDPOINTS if urls is None else urls).split(",")
        if _trim(url)
    )
    if not nodes:
        raise ValueError(f"{urls_setting} is empty. Give at least one URL.")
    if token is not None:
        token = _trim(token)
        if not re.fullmatch("[!-~]+", token):
            raise ValueError(f"{token_setting} is not one word of ASCII. Give only the token.")
    timeout = seconds("timeout", timeout)
    if not 0.1 <= timeout <= 86_400:
        raise ValueError(f"timeout is {timeout} s. Give 0.1 s to 24 h.")
    if owner is not None and len(owner.encode()) > 256:
        raise ValueError("owner is too long. Give at most 256 bytes.")
    needs_tls = folder is not None or any(node.secure for node in nodes)
    tls = _tls_context(folder_setting, folder) if needs_tls else None
    return Settings(nodes, tls, token, timeout, owner)


def _trim(text: str) -> str:
    return text.replace("\ufeff", "").strip()


def _endpoint(setting: str, text: str, default_scheme: str) -> Endpoint:
    if "@" in text:
        raise ValueError(f"{setting} contains a user or password. Remove it, and use a token.")
    url = text if "://" in text else f"{default_scheme}://{text}"
    invalid = ValueError(f"{setting} has the invalid URL {text!r}. Write http[s]://HOST:PORT.")
    try:
        parts = urlsplit(url)
        host, port = (parts.hostname or "").encode("idna").decode(), parts.port
    except ValueError:
        raise invalid from None
    if not _URL.fullmatch(url) or port == 0:
        raise invalid
    secure = parts.scheme == "https"
    return Endpoint(
        f"{parts.scheme}://{parts.netloc}", host, port or (443 if secure else 80), secure
    )


def _tls_context(setting: str, folder: str | None) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if folder is None:
        context.load_default_certs()
        return context
    authority, certificate, key = (Path(folder, name) for name in ("ca.crt", "tls.crt", "tls.key"))
    files = str(authority)
    try:
        context.load_verify_locations(authority)
        if certificate.exists() or key.exists():
            files = f"{certificate} with {key}"
            # Without a password, OpenSSL would ask the terminal for that of an encrypted key.
            context.load_cert_chain(certificate, key, password="")
    except OSError as error:
        message = f"{setting}: cannot use {files} ({error.strerror}). {_FOLDER_ADVICE}"
        raise ValueError(message) from None
    return context
