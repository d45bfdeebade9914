"""Tells a listener whether the client can use its cluster."""

import enum
from collections.abc import Callable

from ._api import Api
from ._errors import LockstepError
from ._process import start_thread
from ._request import Request

_INTERVAL = 1.0
# Long enough for an election, and for leaving a silent node.
_CHECK_TIMEOUT = 3.0


class ConnectionState(enum.Enum):
    """The state of a client. A grant has a state of its own, which follows from its deadline."""

    CONNECTED = "connected"
    """The client reaches a node that is in contact with a leader."""
    DISCONNECTED = "disconnected"
    """For 3 s, the client has reached no such node."""


class Subscription:
    """Calls a listener on a thread of its own, until you close the subscription or its client."""

    def __init__(self, api: Api, listener: Callable[[ConnectionState], object]) -> None:
        api.check_open()
        self._api = api
        self._listener = listener
        self._closed = False
        self._query: dict[str, object] = {}
        start_thread("connection", self._run)

    def close(self) -> None:
        self._closed = True

    def __enter__(self) -> "Subscription":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _has_ended(self) -> bool:
        return self._closed or self._api.closed

    def _run(self) -> None:
        reported = None
        while not self._has_ended():
            state = self._check()
            if state is not reported and not self._has_ended():
                reported = state
                self._api.log.call_listener(self._listener, state)
            self._api.pause(_INTERVAL, self._has_ended)

    def _check(self) -> ConnectionState:
        """A write that succeeds before or during the check proves the connection."""
        recently = self._api.clock() - _INTERVAL
        if self._api.written_at < recently:
            request = Request(
                "GET",
                "/readyz",
                self._query,
                timeout=_CHECK_TIMEOUT,
                cancelled=self._has_ended,
                skips_queue=True,
            )
            try:
                self._api.call(request)
            except LockstepError as error:
                if error.code == "bad-response" and not self._query:
                    # Behind a proxy that drops all headers, only the long response shows a node.
                    self._query = {"verbose": "true"}
                    return self._check()
                if self._api.written_at < recently:
                    return ConnectionState.DISCONNECTED
        return ConnectionState.CONNECTED
