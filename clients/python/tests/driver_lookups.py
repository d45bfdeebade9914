"""Answers the look-ups of the driver's clients without the DNS."""

import socket
import time
from dataclasses import dataclass
from typing import Any

_system_look_up = socket.getaddrinfo


@dataclass
class Host:
    addresses: list[str]
    failing: bool = False
    delay: float = 0


hosts: dict[str, Host] = {}


def look_up(
    host: str, port: int, family: int = 0, type: int = 0, proto: int = 0, flags: int = 0
) -> list[Any]:
    """Replaces socket.getaddrinfo. The system gets only numeric addresses."""
    addresses = [host]
    if (known := hosts.get(host)) and not flags & socket.AI_NUMERICHOST:
        failing = known.failing
        time.sleep(known.delay)
        if failing:
            raise socket.gaierror(socket.EAI_AGAIN, "Temporary failure in name resolution")
        addresses = known.addresses
    return [
        result
        for address in addresses
        for result in _system_look_up(address, port, family, type, proto, socket.AI_NUMERICHOST)
    ]
