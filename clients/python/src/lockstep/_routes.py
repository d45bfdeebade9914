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
        renewal_route: the route that responded last and so has an open connection. A failed
            renewal clears it.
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
        self._unreported: tuple[Route, str] | None = None
        self.current = Route(endpoints[0])
        self.renewal_route: Route | None = None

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
        return self._updated(first) == self._updated(second)

    def resolve(self, route: Route, deadline: Deadline) -> Route:
        """Returns the route with an address, or raises NetworkError."""
        # Look up every endpoint now, because DNS may be down when a failover needs one.
        for name in self._names.values():
            if name.value is None:
                name.refresh(_AGE_MAX)
        if (cached := self._names.get(route.endpoint)) and not cached.get(_AGE_MAX, deadline):
            if cached.lacks_thread:
                raise NetworkError("no thread can start for the look-up")
            raise NetworkError("unknown host" if cached.error else "the look-up timed out")
        return self._updated(route)

    def fail_over(self, failed: Route, reason: str) -> Route:
        """Returns the next route. All calls move to it, unless they have already left this one."""
        if name := self._names.get(failed.endpoint):
            name.refresh(_AGE_AFTER_FAILURE_MAX)
        following = self.after(failed)
        if self.is_same(self.current, failed):
            self.current = following
            self._unreported = self._unreported or (failed, reason)
        return following

    def clear_renewal_route(self, failed: Route) -> None:
        if (route := self.renewal_route) and self.is_same(route, failed):
            self.renewal_route = None

    def succeeded(self, route: Route) -> None:
        """Logs a change of the route when the new one works, so that an outage causes one line."""
        if (failure := self._unreported) and route == self._updated(self.current):
            self._unreported = None
            if self._updated(failure[0]) != route:
                self._log.info("The client now uses %s, because %s failed (%s).", route, *failure)

    def after(self, route: Route) -> Route:
        addresses = self._addresses(route.endpoint)
        if route.address and route.address in addresses[:-1]:
            return Route(route.endpoint, addresses[addresses.index(route.address) + 1])
        index = self._endpoints.index(route.endpoint) + 1
        return self._updated(Route(self._endpoints[index % len(self._endpoints)]))

    def _updated(self, route: Route) -> Route:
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
        # DNS may rotate its answers. A stable order lets a failover reach every address.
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
