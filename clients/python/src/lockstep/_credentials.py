"""Follows the token and the certificates of a client."""

import ssl
from collections.abc import Callable
from dataclasses import dataclass, field

from ._cached import Cached
from ._credential_files import CertificateFolder, TokenFile, parse_token
from ._deadline import Deadline
from ._errors import LockstepError, no_resources
from ._log import Log
from ._settings import Settings

_AGE_MAX = 1.0


@dataclass(frozen=True)
class Credentials:
    """The credentials for one attempt."""

    token: str | None = field(repr=False)
    tls: ssl.SSLContext | None


class CredentialSource:
    """Reads the credentials again when a call needs them and they are a second old.

    Attributes:
        is_renewable: other credentials may appear after a 401.
        accepted: the credentials that a node has accepted last.
    """

    def __init__(self, settings: Settings, log: Log) -> None:
        token, tls = settings.token, settings.tls
        self._log = log
        self._token: Cached[str] | str | None
        if isinstance(token, TokenFile):
            self._token = Cached(token.read, self._file_failed, token.first)
        elif callable(token):
            self._token = self._supplied(token)
        else:
            self._token = token
        self._tls = (
            Cached(tls.read, self._file_failed, tls.first)
            if isinstance(tls, CertificateFolder)
            else tls
        )
        # A token has priority over a certificate.
        self.is_renewable = isinstance(self._token or self._tls, Cached)
        self.accepted: Credentials | None = None

    def get(self, deadline: Deadline) -> Credentials:
        for source in (self._tls, self._token):
            if isinstance(source, Cached):
                source.get(_AGE_MAX, deadline)
        token = self._token
        if not isinstance(token, Cached) or token.value:
            return self.current()
        if token.lacks_thread:
            raise no_resources("start a thread for the callable in `token`", "threads or processes")
        fault = f"raised {type(token.error).__name__}" if token.error else "did not return in time"
        message = f"The callable in `token` {fault}. Make it return an auth token."
        raise LockstepError("unauthenticated", message) from token.error

    def reload(self, rejected: set[Credentials], deadline: Deadline) -> None:
        """Reads the credentials at once, unless there are already others than the rejected."""
        for source in (self._tls, self._token):
            if isinstance(source, Cached):
                source.reload(deadline, lambda: self.current() not in rejected)

    def current(self) -> Credentials:
        token, tls = self._token, self._tls
        return Credentials(
            token.value if isinstance(token, Cached) else token,
            tls.value if isinstance(tls, Cached) else tls,
        )

    def _supplied(self, supplier: Callable[[], str]) -> Cached[str]:
        def failed(error: Exception) -> None:
            # The text of the program's exception may contain a secret.
            message = "The callable in `token` raised %s. The client keeps its last auth token."
            self._log.warning(message, type(error).__name__)

        return Cached(lambda: parse_token("The result of `token`", supplier()), failed)

    def _file_failed(self, error: Exception) -> None:
        self._log.warning("The client keeps its last credentials. %s", str(error))
