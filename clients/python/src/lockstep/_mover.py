"""Takes the client to another node when a crowded one asks for that."""

import math
import random
import threading
from collections.abc import Callable

from ._process import PerProcess, try_start_thread
from ._routes import Route, Routes
from ._settings import Settings

_PAUSE = 60.0
# The endpoints may not include the named nodes.
_PAUSE_AFTER_FAILURE = 600.0


class Mover:
    """Reads the header Lockstep-Move.

    Attributes:
        moves: a watch reconnects when this changes.
    """

    def __init__(
        self, settings: Settings, routes: Routes, try_move: Callable[[Route, list[str]], bool]
    ) -> None:
        """`try_move` moves the client to the route if one of the nodes responds there."""
        self._settings = settings
        self._routes = routes
        self._try_move = try_move
        self._lock = PerProcess(threading.RLock)
        self._allowed_at = -math.inf
        self.moves = 0

    def is_movable(self) -> bool:
        is_allowed = not self._settings.keeps_order and self._settings.clock() >= self._allowed_at
        return is_allowed and self._routes.count() > 1

    def asked(self, crowded: Route, targets: str) -> None:
        with self._lock.get():
            if not self.is_movable():
                return
            self._allowed_at = self._settings.clock() + _PAUSE_AFTER_FAILURE
        try_start_thread("move", lambda: self._search(crowded, targets.split(",")))

    def _search(self, crowded: Route, nodes: list[str]) -> None:
        others = [route for route in self._routes.all() if route != crowded]
        random.SystemRandom().shuffle(others)  # All programs of a fleet may have set one seed.
        if any(self._try_move(route, nodes) for route in others):
            self._allowed_at = self._settings.clock() + _PAUSE
            self.moves += 1
