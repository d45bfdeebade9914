"""Opens sockets, and keeps spare ones for the time when the process can open no file."""

import contextlib
import errno
import socket
from collections.abc import Callable

from ._channel import CANNOT_CONNECT, NO_SOCKET, NetworkError
from ._errors import no_resources
from ._request import Purpose

_SHORTAGES = (errno.EMFILE, errno.ENFILE, errno.ENOBUFS, errno.ENOMEM)
_OWNERS: tuple[Purpose, ...] = ("renewal", "release")


class Sockets:
    """Between `reserve` and `dismiss`, renewals and releases each have an unconnected socket."""

    def __init__(self, create: Callable[[int], socket.socket]) -> None:
        self._create = create
        self._spares: dict[Purpose, socket.socket] = {}
        self._family: int = socket.AF_INET
        self._is_reserved = False

    def reserve(self) -> None:
        """Raises NoResourcesError if a spare is missing."""
        self._is_reserved = True
        if not self._refill():
            raise no_resources("open a socket", "open files")

    def dismiss(self) -> None:
        self._is_reserved = False
        for owner in _OWNERS:
            if spare := self._spares.pop(owner, None):
                spare.close()

    def replace_spares(self) -> None:
        """Follows the close of a connection at once, before the program takes the freed file."""
        if self._is_reserved:
            self._refill()

    def open(self, family: int, purpose: Purpose) -> socket.socket:
        """Raises NetworkError. A file that has become free goes to the spares first."""
        self.replace_spares()
        sock = self._try_open(family) or self._use_spare(family, purpose)
        if sock is None:
            raise NetworkError(NO_SOCKET)
        self._family = family
        return sock

    def _use_spare(self, family: int, purpose: Purpose) -> socket.socket | None:
        spare = self._spares.pop("release" if purpose == "cleanup" else purpose, None)
        if spare is None or spare.family == family:
            return spare
        spare.close()
        return self._try_open(family)

    def _refill(self) -> bool:
        """Returns False at a shortage. Other failures are left to the call, which reports them."""
        with contextlib.suppress(NetworkError):
            for owner in _OWNERS:
                if owner not in self._spares:
                    if (spare := self._try_open(self._family)) is None:
                        return False
                    if self._spares.setdefault(owner, spare) is not spare:
                        spare.close()
        if not self._is_reserved:
            self.dismiss()  # The reserve has ended meanwhile.
        return True

    def _try_open(self, family: int) -> socket.socket | None:
        """Returns None at a shortage."""
        try:
            return self._create(family)
        except OSError as error:
            # The system always sets errno, whereas a signal handler hardly ever does.
            if error.errno is None:
                raise
            if error.errno not in _SHORTAGES:
                raise NetworkError(CANNOT_CONNECT) from None
            return None
