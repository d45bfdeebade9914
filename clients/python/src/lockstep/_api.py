"""Sends requests to a cluster."""

import os
import time
from dataclasses import replace

from ._attempt import Attempt, Reader
from ._call import Call
from ._channel import NetworkError
from ._connection import Connection
from ._deadline import Deadline
from ._errors import LockstepError
from ._process import PerProcess
from ._request import Receipt, Request, Response
from ._routes import Route
from ._settings import Settings
from ._transport import Transport

_PROBE_MAX = 2.0


class Api(Transport):
    """Gives each write an Idempotency-Key, so that its retries apply it at most once."""

    def __init__(self, settings: Settings) -> None:
        super().__init__(settings)
        # Each session has one open request. Its next key lets the cluster delete the last answer.
        self._sessions = PerProcess(list[tuple[str, int]])

    def call(self, request: Request, receipt: Receipt | None = None) -> Response:
        """Raises a LockstepError for every status from 300 on.

        With a receipt, the cluster keeps the response that a failed call has missed.
        """
        self.log.tick()
        if not request.needs_key:
            return self._run(request, Receipt())
        sessions = self._sessions.get()
        try:
            session, number = sessions.pop()
        except IndexError:
            session, number = os.urandom(16).hex(), 1
        progress = receipt or Receipt()
        progress.key = f"lockstep-session:{session}:{number}"
        try:
            progress.response = self._run(request, progress)
            return progress.response
        finally:
            if receipt is None or receipt.response or not receipt.maybe_applied:
                sessions.append((session, number + 1))

    def open(self, request: Request) -> Connection:
        """Retries until the head of a successful response arrives. The caller reads the body."""
        call = Call(self, replace(request, is_stream=True), Receipt())
        return call.run(lambda connection, _: connection)

    def ask_if_leader(self, route: Route) -> tuple[Route, str] | None:
        return self._ask(route, _read_name_of_leader)

    def try_move(self, route: Route, nodes: list[str]) -> bool:
        found = self._ask(route, lambda connection, _: connection.header("Lockstep-Node"))
        if found is None or found[1] not in nodes:
            return False
        self.routes.current = self.routes.renewal_route = found[0]
        self.leader.record_move()
        self.connections.get().discard_idle(keep=found[0])
        return True

    def _ask(self, route: Route, read_name: Reader[str | None]) -> tuple[Route, str] | None:
        """Makes one attempt, whose failure moves no call to another route."""
        limit = min(self.settings.timeout, _PROBE_MAX)
        request = Request("GET", "/livez", attempt_timeout=limit)
        try:
            self.check_open()
            credentials = self.credentials.get(Deadline(time.monotonic() + limit, self.check_open))
            end = self.clock() + limit
            attempt = Attempt(self, request, Receipt(), route, credentials, 0, end, self.check_open)
            node = attempt.run(read_name)
        except (NetworkError, LockstepError):
            return None
        return (attempt.route, node) if isinstance(node, str) else None

    def _run(self, request: Request, receipt: Receipt) -> Response:
        return Call(self, request, receipt).run(lambda _, response: response)


def _read_name_of_leader(connection: Connection, _response: Response) -> str | None:
    """Returns the name of the node that responds, if it leads."""
    node = connection.header("Lockstep-Node")
    return node if node == connection.header("Lockstep-Leader") else None
