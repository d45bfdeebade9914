"""Sends requests to a cluster."""

import os

from ._call import Call
from ._connection import Connection
from ._encoding import parse_json
from ._process import PerProcess
from ._request import Receipt, Request, Response
from ._settings import Settings
from ._transport import Transport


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
        if not request.needs_key:
            return Call(self, request, Receipt()).run(self._read)
        sessions = self._sessions.get()
        try:
            session, number = sessions.pop()
        except IndexError:
            session, number = os.urandom(16).hex(), 1
        progress = receipt or Receipt()
        progress.key = f"lockstep-session:{session}:{number}"
        try:
            progress.response = Call(self, request, progress).run(self._read)
            return progress.response
        finally:
            if receipt is None or receipt.response or not receipt.maybe_applied:
                sessions.append((session, number + 1))

    def open(self, request: Request) -> Connection:
        """Retries until the head of a successful response arrives. The caller reads the body."""
        return Call(self, request, Receipt()).run(lambda connection, _status, _sent_at: connection)

    def _read(self, connection: Connection, status: int, sent_at: float) -> Response:
        return Response(status, parse_json(connection.read_body()), sent_at)
