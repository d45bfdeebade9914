"""The state that the calls of one client share."""

import time
from collections.abc import Callable

from ._connection import ConnectionPool
from ._credentials import CredentialSource
from ._deadline import Deadline
from ._log import Log
from ._process import PerProcess
from ._routes import Routes
from ._settings import Settings


class Transport:
    """The routes, connections and credentials of a client."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.clock = settings.clock
        self.log = Log()
        self.closed = False
        self.routes = Routes(settings.endpoints, self.log)
        self.credentials = CredentialSource(settings, self.log)
        self.connections = PerProcess(ConnectionPool)

    def pause(self, seconds: float, cancelled: Callable[[], bool] | None = None) -> None:
        """Sleeps, but returns early if the client is closed or `cancelled` returns True."""

        def sleep(timeout: float) -> bool:
            time.sleep(timeout)
            return self.closed or bool(cancelled and cancelled())

        Deadline(time.monotonic() + seconds, lambda: None).wait(sleep)

    def close(self) -> None:
        self.closed = True
        self.connections.get().close()
