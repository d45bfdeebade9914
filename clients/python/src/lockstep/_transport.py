"""The state that the calls of one client share."""

import math
import time
import weakref
from abc import ABC, abstractmethod
from collections.abc import Callable

from ._cluster import KnownCluster
from ._connection import ConnectionPool
from ._credentials import CredentialSource
from ._deadline import Deadline
from ._errors import Outcome, cancelled, client_closed
from ._leader_route import LeaderRoute
from ._log import Log
from ._mover import Mover
from ._outage import Outage
from ._process import PerProcess
from ._request import Request
from ._routes import Route, Routes
from ._scope import current_scope
from ._settings import Settings
from ._slots import Slots

CALLS_MAX = 64


class Transport(ABC):
    """The routes, connections and credentials of a client.

    Attributes:
        written_at: the end of the last successful write, on the client's clock.
    """

    def __init__(self, settings: Settings) -> None:
        self.clock = settings.clock
        self.log = Log()
        self.closed = False
        self.written_at = -math.inf
        self.connections = PerProcess(ConnectionPool)
        self._slots = PerProcess(lambda: {"call": Slots(CALLS_MAX), "release": Slots(CALLS_MAX)})
        self.use(settings)
        if settings.is_ambient:
            ambient_clients.add(self)

    def use(self, settings: Settings) -> None:
        """Sets the cluster. Only the test kit changes it."""
        self.settings = settings
        self.cluster = KnownCluster()
        self.routes = Routes(settings.endpoints, self.log)
        self.outage = Outage(self.clock)
        self.leader = LeaderRoute(self.routes, self.clock, self.ask_if_leader)
        self.mover = Mover(settings, self.routes, self.try_move)
        self.credentials = CredentialSource(settings, self.log)

    @abstractmethod
    def ask_if_leader(self, route: Route) -> tuple[Route, str] | None:
        """Returns the route with its address and the name of its node, if that node leads."""

    @abstractmethod
    def try_move(self, route: Route, nodes: list[str]) -> bool:
        """Moves the client to the route if one of these nodes responds there."""

    def slots_for(self, request: Request) -> Slots | None:
        """Waits and streams need no slot. The threads of renewals and clean-ups limit those."""
        if request.wait or request.is_stream or request.skips_queue:
            return None
        return self._slots.get().get(request.purpose)

    def fail_over(self, failed: Route, reason: str) -> Route:
        """Returns the route for the next attempt."""
        was_leader = self.leader.failed(failed)
        following = self.routes.fail_over(failed, reason)
        return self.routes.current if was_leader else following

    def pause(self, seconds: float, has_ended: Callable[[], bool] | None = None) -> None:
        """Sleeps, but ends early if the client is closed, at a cancellation, or by `has_ended`."""

        def sleep(timeout: float) -> bool:
            time.sleep(timeout)
            return self.closed or current_scope().is_cancelled or bool(has_ended and has_ended())

        Deadline(time.monotonic() + seconds, lambda: None).wait(sleep)

    def check_open(self, outcome: Outcome = "not_applied") -> None:
        if self.closed:
            raise client_closed(outcome)

    def check_wait(self) -> None:
        """Raises an exception if a wait that sends no request must end."""
        self.check_open()
        if current_scope().is_cancelled:
            raise cancelled()

    def close(self) -> None:
        self.closed = True
        self.connections.get().close()


ambient_clients = weakref.WeakSet[Transport]()
"""The clients whose endpoints come from the environment."""
