"""Finds the route to the leader, which saves each write the hop through a follower."""

import math
import threading
from collections.abc import Callable

from ._clock import Clock
from ._process import PerProcess, try_start_thread
from ._routes import Route, Routes

_WRITES_BEFORE_SEARCH = 16
_SEARCH_INTERVAL = 10.0
# A client whose writes are further apart stays with the node to which it was sent.
_QUIET_GAP = 1.0


class LeaderRoute:
    """Reads the headers Lockstep-Node and Lockstep-Leader of all responses."""

    def __init__(
        self, routes: Routes, clock: Clock, ask: Callable[[Route], tuple[Route, str] | None]
    ) -> None:
        """`ask` returns the route with its address and the name of its node, if that leads."""
        self._routes = routes
        self._clock = clock
        self._ask = ask
        self._lock = PerProcess(threading.RLock)
        self._leader: tuple[Route, str] | None = None
        self._forwarded_writes = 0
        self._next_search_at = self._written_at = -math.inf
        self._has_moved = False

    def get(self) -> Route | None:
        leader = self._leader
        return leader[0] if leader else None

    def responded(self, route: Route, is_write: bool, node: str | None, leader: str | None) -> None:
        if not node or not leader:
            return
        known = self._leader
        # A balancer can lead to another node than it did in the search.
        if known and (leader != known[1] or (route == known[0] and node != leader)):
            self._leader = None
        if is_write:
            before, self._written_at = self._written_at, self._clock()
            if self._has_moved and self._written_at - before > _QUIET_GAP:
                self._forwarded_writes = 0
            self._forwarded_writes = 0 if node == leader else self._forwarded_writes + 1
            if self._forwarded_writes >= _WRITES_BEFORE_SEARCH:
                self._start_search(route)

    def leave(self) -> None:
        """A crowded node has sent the client to another one."""
        self._leader, self._has_moved = None, True

    def failed(self, route: Route) -> bool:
        """Returns whether this was the route to the leader."""
        leader = self.get()
        if leader is None or not self._routes.is_same(leader, route):
            return False
        self._leader = None
        return True

    def _start_search(self, follower: Route) -> None:
        with self._lock.get():
            now = self._clock()
            if now < self._next_search_at:
                return
            self._next_search_at, self._forwarded_writes = now + _SEARCH_INTERVAL, 0
        if others := [route for route in self._routes.all() if route != follower]:
            try_start_thread("leader-search", lambda: self._search(others))

    def _search(self, routes: list[Route]) -> None:
        for route in routes:
            if leader := self._ask(route):
                self._leader = leader
                return
