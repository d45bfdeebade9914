"""Finds the route to the leader, which saves each write the hop through a follower."""

import math
import threading
from collections.abc import Callable

from ._clock import Clock
from ._process import PerProcess, try_start_thread
from ._routes import Route, Routes

_WRITES_BEFORE_SEARCH = 16
_SEARCH_INTERVAL = 10.0
# After a move, a longer gap between writes resets the count of forwarded writes.
# So a client that rarely writes stays with its new node.
_WRITE_GAP_MAX = 1.0


class LeaderRoute:
    """Reads the headers Lockstep-Node and Lockstep-Leader of all responses."""

    def __init__(
        self, routes: Routes, clock: Clock, probe: Callable[[Route], tuple[Route, str] | None]
    ) -> None:
        """`probe` returns the resolved route and its node's name if that node is the leader."""
        self._routes = routes
        self._clock = clock
        self._probe = probe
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
        # The leader may have changed, or a balancer may now pick another node for this route.
        if known and (leader != known[1] or (route == known[0] and node != leader)):
            self._leader = None
        if is_write:
            before, self._written_at = self._written_at, self._clock()
            if self._has_moved and self._written_at - before > _WRITE_GAP_MAX:
                self._forwarded_writes = 0
            self._forwarded_writes = 0 if node == leader else self._forwarded_writes + 1
            if self._forwarded_writes >= _WRITES_BEFORE_SEARCH:
                self._start_search(route)

    def record_move(self) -> None:
        """Forgets the leader's route, because a crowded node has sent the client elsewhere."""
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
            if leader := self._probe(route):
                self._leader = leader
                return
