"""The faults that a test can cause."""

from contextlib import suppress

from .._client import Client
from .._errors import BusyError, GrantLostError, LockstepError
from .._grant import Grant, Target
from .._request import Request
from .._settings import read_settings
from ._ambient import announce
from ._link import Link
from ._node import Node

_PAUSE = 0.25
_PAUSES_MAX = 20


class Faults:
    """Makes the clients of one test lose their connection, a lock or an election.

    It has the same addresses as a `Node`, but they lead through a link that `cut_off` breaks.
    """

    def __init__(self, node: Node) -> None:
        self._rival = Client(read_settings({}, node.endpoint, owner="rival"))
        self._rival_grants: list[Grant] = []
        http = Link(node.endpoint.removeprefix("http://"))
        zookeeper = Link(node.zookeeper_connect_string)
        self._links = (http, zookeeper)
        self.endpoint = self.etcd_endpoint = f"http://{http.address}"
        self.zookeeper_connect_string = zookeeper.address
        self._control = node._control
        self._withdraw = announce(self.endpoint)

    def connect(self) -> Client:
        """Returns a new client of `endpoint`, which the caller closes."""
        return Client(read_settings({}, self.endpoint))

    def cut_off(self) -> None:
        """Closes the connections of the clients, and each new one until `reconnect`.

        Their grants come into doubt when a quarter of the TTL is left, and then expire.
        """
        for link in self._links:
            link.cut()

    def reconnect(self) -> None:
        """Lets the clients connect again."""
        for link in self._links:
            link.restore()

    def revoke_lock(self, name: str) -> None:
        """Takes a lock from its holders. Raises RuntimeError if it is free.

        They learn that at their next renewal or guarded write.
        """
        self._revoke(Target("lock", (name,)))

    def revoke_leadership(self, name: str) -> None:
        """Removes the leader of an election. Raises RuntimeError if it has none."""
        self._revoke(Target("election", (name,)))

    def revoke_claim(self, name: str) -> None:
        """Ends the claims of a name of `once`. Raises RuntimeError if it has none."""
        self._control.send("revoke-claim", name)

    def revoke_shard(self, group: str, number: int) -> None:
        """Ends the lease of a shard's worker. Raises RuntimeError if the shard has no owner."""
        self._control.send("revoke-shard", group, str(number))

    def rival_holds(self, name: str) -> Grant:
        """Gives a lock to a client with the name `rival`, until its release or `reset`.

        The present holders lose the lock, and so does each waiter that gets it first.
        Raises RuntimeError if the lock stays reserved for a waiter for about 5 s.
        """
        wait, pauses = 0.0, 0
        while pauses < _PAUSES_MAX:
            try:
                grant = self._rival.lock(name, wait=wait)
            except BusyError:
                wait = 0 if self._force(Target("lock", (name,))) else _PAUSE
                pauses += wait > 0
            else:
                self._rival_grants.append(grant)
                return grant
        raise RuntimeError(
            f"The lock {name!r} is reserved for a waiter that also needs other locks."
            " Release those first."
        )

    def reset(self) -> None:
        """Reconnects the clients, and releases the rival's locks."""
        self.reconnect()
        while self._rival_grants:
            with suppress(GrantLostError):
                self._rival_grants.pop().release()

    def close(self) -> None:
        """Releases the rival's locks, and closes the links."""
        try:
            self.reset()
        finally:
            self._withdraw()
            self._rival.close()
            for link in self._links:
                link.close()

    def __enter__(self) -> "Faults":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _revoke(self, target: Target) -> None:
        if not self._force(target):
            raise RuntimeError(
                f"Nobody holds the {target.kind} {target.names[0]!r}."
                " Check the name, and wait for the grant first."
            )

    def _force(self, target: Target) -> bool:
        """Returns False if the object has no holder."""
        request = Request("DELETE", target.path(), {"force": "true", "reason": "a test"})
        try:
            self._rival._api.call(request)
        except LockstepError as error:
            if error.code != "not-holder":
                raise
            return False
        return True
