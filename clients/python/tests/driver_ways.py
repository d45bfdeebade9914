"""Chooses the way in which a task gets its grant, and compares the ways with the API."""

import inspect
import re
from types import ModuleType
from typing import Any

Json = dict[str, Any]

_GRANT = re.compile(r"\b(Grant|Leadership|Claim|Mutex)\b")
# These methods of a mutex take no lock.
_NO_WAY = re.compile(r"Mutex\.(release|locked|__a?exit__|__init__)")
_PLAIN = {
    "semaphore": "Client.semaphore",
    "election": "Election.campaign",
    "once": "Client.once",
}


def choose(use: Json, is_async: bool) -> str:
    """The form 0 is the plainest way. Only that one takes the runner's interrupts."""
    ways = [_PLAIN.get(use["kind"], "Client.lock")]
    if "by" not in use and use["kind"] in ("lock", "shared"):
        ways.append("Mutex.__call__")
        ways += ["Mutex.__aenter__"] if is_async else ["Mutex.__enter__", "Mutex.acquire"]
    if use.get("endless") and use["kind"] == "election":
        ways.append("Election.run")
    return ways[use.get("form", 0) % len(ways)]


def compare(package: ModuleType, tasks: list[Json], is_async: bool) -> Json:
    used = {choose(task, is_async) for task in tasks if task["kind"] != "counter"}
    if any(way.startswith("Mutex.") for way in used):
        used.add("Client.mutex")
    ways = _ways_of(package)
    return {"used": sorted(ways & used), "unused": sorted(ways - used)}


def _ways_of(package: ModuleType) -> set[str]:
    """A way returns a grant, passes it to a callback, or is a method of a mutex."""
    ways = set()
    for owner in filter(inspect.isclass, map(package.__dict__.get, package.__all__)):
        for name, method in inspect.getmembers(owner, inspect.isfunction):
            way = f"{owner.__name__}.{name}"
            types = [
                str(annotation)
                for parameter, annotation in method.__annotations__.items()
                if parameter == "return" or "Callable" in str(annotation)
            ]
            gives_grant = owner.__name__ == "Mutex" or any(map(_GRANT.search, types))
            is_public = not name.startswith("_") or name.endswith("__")
            if gives_grant and is_public and not _NO_WAY.fullmatch(way):
                ways.add(way)
    return ways
