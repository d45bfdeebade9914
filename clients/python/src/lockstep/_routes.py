"""Chooses the node for a request. Each address of a name counts as an endpoint."""

import ipaddress
import socket
from dataclasses import dataclass
from functools import partial

from ._cached import Cached
from ._channel import Address, NetworkError
from ._deadline import Deadline
from ._log import Log
from ._settings import Endpoint

_AGE_MAX = 10.0
_AGE_AFTER_FAILURE_MAX = 1.0


@dataclass(frozen=True)
class Route:
    """An endpoint with one of its addresses, or with None before the look-up."""

    endpoint: Endpoint
    address: Address | None = None

    def __str__(self) -> str:
        if self.address is None or self.address.location[0] == self.endpoint.host:
            return self.endpoint.url
        return f"{self.endpoint.url} at {self.address.location[0]}"


class Routes:
    """The routes of a client, in a ring. Calls begin at `current`.

    Attributes:
        proven: has responded last, so it has a connection for renewals. Only their own failure
            clears it.
    """

    def __init__(self, endpoints: tuple[Endpoint, ...], log: Log) -> None:
        self._endpoints = list(dict.fromkeys(endpoints))
        self._log = log
        self._literals = {e: [address] for e in endpoints if (address := _literal(e))}
        self._names = {
            e: Cached(partial(self._look_up, e), partial(self._look_up_failed, e))
            for e in endpoints
            if e not in self._literals
        }
        self._left: tuple[Route, str] | None = None
        self.current = Route(endpoints[0])
        self.proven: Route | None = None

    def count(self) -> int:
        return sum(len(self._addresses(endpoint)) or 1 for endpoint in self._endpoints)

    def all(self) -> list[Route]:
        return [
            route
            for endpoint in self._endpoints
            for route in [Route(endpoint, a) for a in self._addresses(endpoint)]
            or [Route(endpoint)]
        ]

    def is_same(self, first: Route, second: Route) -> bool:
        return self._known(first) == self._known(second)

    def resolve(self, route: Route, deadline: Deadline) -> Route:
        """Returns the route with an address, or raises NetworkError."""
        # A failover needs the addresses of the other names, and DNS may be down by then.
        for name in self._names.values():
            if name.value is None:
                name.refresh(_AGE_MAX)
        if (cached := self._names.get(route.endpoint)) and not cached.get(_AGE_MAX, deadline):
            if cached.lacks_thread:
                raise NetworkError("no thread can start for the look-up")
            raise NetworkError("unknown host" if cached.error else "the look-up timed out")
        return self._known(route)

    def fail_over(self, failed: Route, reason: str) -> Route:
        """Returns the next route. All calls move to it, unless they have already left this one."""
        if name := self._names.get(failed.endpoint):
            name.refresh(_AGE_AFTER_FAILURE_MAX)
        following = self.after(failed)
        if self.is_same(self.current, failed):
            self.current = following
            self._left = self._left or (failed, reason)
        return following

    def disprove(self, failed: Route) -> None:
        if (proven := self.proven) and self.is_same(proven, failed):
            self.proven = None

    def succeeded(self, route: Route) -> None:
        """Logs a change only now, because an outage makes the calls go round and round."""
        if (left := self._left) and route == self._known(self.current):
            self._left = None
            if self._known(left[0]) != route:
                self._log.info("The client now uses %s, because %s failed (%s).", route, *left)

    def after(self, route: Route) -> Route:
        addresses = self._addresses(route.endpoint)
        if route.address and route.address in addresses[:-1]:
            return Route(route.endpoint, addresses[addresses.index(route.address) + 1])
        index = self._endpoints.index(route.endpoint) + 1
        return self._known(Route(self._endpoints[index % len(self._endpoints)]))

    def _known(self, route: Route) -> Route:
        """Replaces a missing or outdated address by the first one of the name."""
        addresses = self._addresses(route.endpoint)
        if addresses and route.address not in addresses:
            return Route(route.endpoint, addresses[0])
        return route

    def _addresses(self, endpoint: Endpoint) -> list[Address]:
        return self._literals.get(endpoint) or self._names[endpoint].value or []

    def _look_up(self, endpoint: Endpoint) -> list[Address]:
        results = socket.getaddrinfo(endpoint.host, endpoint.port, 0, socket.SOCK_STREAM)
        found = [Address(family, location) for family, _, _, _, location in results]
        if not found:
            raise OSError("the name has no address")
        # DNS may rotate its answers. The ring keeps its order, so that a round reaches them all.
        kept = [address for address in self._addresses(endpoint) if address in found]
        return list(dict.fromkeys(kept + found))

    def _look_up_failed(self, endpoint: Endpoint, error: Exception) -> None:
        if self._addresses(endpoint):
            message = "The look-up of %s failed (%s). The client keeps its last addresses."
            self._log.warning(message, endpoint.host, str(error))


def _literal(endpoint: Endpoint) -> Address | None:
    try:
        address = ipaddress.ip_address(endpoint.host)
    except ValueError:
        return None
    family = socket.AF_INET if address.version == 4 else socket.AF_INET6
    return Address(family, (endpoint.host, endpoint.port))
