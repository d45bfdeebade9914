"""Reads tokens and certificates. A ValueError names the setting, and never repeats a secret."""

import json
import re
import ssl
from pathlib import Path

from ._encoding import trim

_TOKEN_BYTES_MAX = 65_536
_FOLDER_ADVICE = "Give the folder that 'lockstep certs user' wrote."


def parse_token(setting: str, text: object) -> str:
    if not isinstance(text, str):
        raise TypeError(f"{setting} is of the type {type(text).__name__}. Give a str.")
    if not re.fullmatch("[!-~]+", trim(text)):
        raise ValueError(f"{setting} is not one word of ASCII. Give only the auth token.")
    return trim(text)


class TokenFile:
    """A file with a token. The constructor reads it once."""

    def __init__(self, setting: str, path: str) -> None:
        self._setting = setting
        # The program may change its directory. Symbolic links stay, because renewals replace them.
        self.path = Path(path).absolute()
        self.first = self.read()

    def read(self) -> str:
        try:
            with self.path.open("rb") as file:
                content = file.read(_TOKEN_BYTES_MAX)
        except OSError as error:
            message = (
                f"cannot read the file ({error.strerror}). Give the path of the auth token file."
            )
            raise ValueError(f"{self._setting}: {message}") from None
        text = trim(content.decode(errors="replace"))
        if "\0" in text or "\ufffd" in text:
            message = f"{self.path} is not text in UTF-8. Save it as UTF-8."
            raise ValueError(f"{self._setting}: {message}")
        return parse_token(f"{self._setting}: the content", _token_in(text))


def _token_in(text: str) -> str:
    """The text is the token, or the response of the API that created it."""
    if not text.startswith("{"):
        return text
    try:
        token = json.loads(text).get("token")
    except ValueError:
        return ""
    return token if isinstance(token, str) else ""


class CertificateFolder:
    """The folder of `lockstep certs user`. The constructor reads it once."""

    def __init__(self, setting: str, path: str) -> None:
        self._setting = setting
        self._files = [Path(path, name).absolute() for name in ("ca.crt", "tls.crt", "tls.key")]
        self._last: tuple[list[bytes | None], ssl.SSLContext] | None = None
        self.first = self.read()

    def read(self) -> ssl.SSLContext:
        """Returns the same context until a file changes."""
        contents = list(map(_content, self._files))
        if self._last is None or self._last[0] != contents:
            # While a renewal replaces the files, both can be missing for a moment.
            had_certificate = self._last is not None and self._last[0][1] is not None
            self._last = (contents, self._load(had_certificate))
        return self._last[1]

    def _load(self, needs_certificate: bool) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        authority, certificate, key = self._files
        for file in self._files:
            content = _content(file)
            if content and b"-----BEGIN " not in content:
                message = f"{self._setting}: cannot use {file}, which must be PEM in UTF-8."
                raise ValueError(f"{message} {_FOLDER_ADVICE}")
        files = str(authority)
        try:
            context.load_verify_locations(authority)
            if needs_certificate or certificate.exists() or key.exists():
                files = f"{certificate} with {key}"
                # Without a password, OpenSSL would ask the terminal for that of an encrypted key.
                context.load_cert_chain(certificate, key, password="")
        except OSError as error:
            message = f"{self._setting}: cannot use {files} ({error.strerror}). {_FOLDER_ADVICE}"
            raise ValueError(message) from None
        return context


def _content(file: Path) -> bytes | None:
    try:
        return file.read_bytes()
    except OSError:
        return None
