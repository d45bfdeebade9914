"""Validates the settings of a client, and takes the missing ones from the environment."""

import os
import re
import socket
import ssl
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from ._clock import Clock, system_clock
from ._credential_files import CertificateFolder, TokenFile, parse_token
from ._encoding import Duration, seconds, trim

_DEFAULT_ENDPOINTS = "127.0.0.1:8400,127.0.0.1:8401,127.0.0.1:8402"
_URL = re.compile(r"https?://([\w-]+(\.[\w-]+)*\.?|\[[\da-f:.]+\])(:\d+)?/?", re.ASCII | re.I)
# Only the spelling counts, because the result of a look-up can change.
_LOOPBACK = re.compile(
    r"(localhost|127(\.(25[0-5]|2[0-4]\d|1?\d?\d)){3}|\[[0:]*:0*1\])(:\d+)?/?", re.ASCII | re.I
)

Token = str | Callable[[], str]
FilePath = str | os.PathLike[str]


@dataclass(frozen=True)
class Endpoint:
    url: str
    host: str
    port: int
    secure: bool


@dataclass(frozen=True)
class Settings:
    endpoints: tuple[Endpoint, ...]
    tls: CertificateFolder | ssl.SSLContext | None
    token: Token | TokenFile | None = field(repr=False)
    timeout: float
    owner: str | None
    clock: Clock = field(default_factory=system_clock)
    keeps_order: bool = False
    is_ambient: bool = False

    def owner_name(self) -> str:
        return self.owner or f"{os.getpid()}@{socket.gethostname()}"


def read_settings(
    environment: Mapping[str, str],
    endpoints: str | Iterable[str] | None = None,
    certificates: FilePath | None = None,
    token: Token | None = None,
    timeout: Duration = 10,
    owner: str | None = None,
    token_file: FilePath | None = None,
) -> Settings:
    """Raises ValueError with the name of the argument or variable that is wrong."""
    if endpoints is not None and not isinstance(endpoints, str):
        endpoints = ",".join(endpoints)
    urls_setting, urls = _choose("endpoints", endpoints, "LOCKSTEP_ENDPOINTS", environment)
    folder_setting, folder = _choose("certificates", certificates, "LOCKSTEP_CERTS", environment)
    source = _token(token, token_file, environment)
    nodes = tuple(
        _endpoint(urls_setting, trim(url), has_tls=folder is not None, has_token=source is not None)
        for url in (_DEFAULT_ENDPOINTS if urls is None else urls).split(",")
        if trim(url)
    )
    if not nodes:
        raise ValueError(f"{urls_setting} is empty. Give at least one URL.")
    timeout = seconds("timeout", timeout)
    if not 0.1 <= timeout <= 86_400:
        raise ValueError(f"timeout is {timeout} s. Give 0.1 s to 24 h.")
    if owner is not None and len(owner.encode()) > 256:
        raise ValueError("owner is too long. Give at most 256 bytes.")
    tls = _system_tls(nodes) if folder is None else CertificateFolder(folder_setting, folder)
    keep_order = trim(environment.get("LOCKSTEP_KEEP_ORDER", "")).lower() or "false"
    if keep_order not in ("true", "false"):
        raise ValueError(f"LOCKSTEP_KEEP_ORDER is {keep_order!r}. Give true or false.")
    return Settings(
        nodes,
        tls,
        source,
        timeout,
        owner,
        keeps_order=keep_order == "true",
        is_ambient=endpoints is None,
    )


def _choose(
    argument: str, value: FilePath | None, variable: str, environment: Mapping[str, str]
) -> tuple[str, str | None]:
    """Returns the name and the value of the argument, or else those of the variable."""
    if value is not None:
        return argument, os.fspath(value)
    return variable, trim(environment.get(variable, "")) or None


def _token(
    token: Token | None, file: FilePath | None, environment: Mapping[str, str]
) -> Token | TokenFile | None:
    if token is not None and file is not None:
        raise ValueError("token and token_file are both set. Give only one.")
    if token is not None:
        return token if callable(token) else parse_token("token", token)
    if file is None and (text := trim(environment.get("LOCKSTEP_AUTH_TOKEN", ""))):
        return parse_token("LOCKSTEP_AUTH_TOKEN", text)
    setting, path = _choose("token_file", file, "LOCKSTEP_AUTH_TOKEN_FILE", environment)
    if path is None:
        return None
    source = TokenFile(setting, path)
    # A pipe can be read only once.
    return source if source.path.is_file() else source.first


def _endpoint(setting: str, text: str, *, has_tls: bool, has_token: bool) -> Endpoint:
    if "@" in text:
        raise ValueError(
            f"{setting} contains a user or password. Remove it, and use an auth token."
        )
    scheme = "https" if has_tls or (has_token and not _LOOPBACK.fullmatch(text)) else "http"
    url = text if "://" in text else f"{scheme}://{text}"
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


def _system_tls(nodes: tuple[Endpoint, ...]) -> ssl.SSLContext | None:
    if not any(node.secure for node in nodes):
        return None
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_default_certs()
    return context
