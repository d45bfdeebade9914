"""The entry point for asyncio."""

import math
import os
from collections.abc import AsyncIterator, Callable, Iterable, Mapping
from functools import partial

from .. import _client, _prefix_cache, _registration
from .._encoding import Data, Duration
from .._monitor import ConnectionState, Subscription
from .._schedule import Due, Zone
from .._settings import Settings, read_settings
from .._shard_group import group_pages
from .._shard_status import GroupSummary
from .._watch import Event
from ._callbacks import CallbackQueue
from ._election import Election
from ._held import Claim, Grant, Lease, Wait, acquire
from ._keys import Ids, Keys
from ._mutex import Mutex
from ._opening import Opening
from ._registration import Registration
from ._shard_group import ShardGroup
from ._threads import Threads, on_thread
from ._watch import PrefixCache, Watch, open_watch


def connect(
    endpoints: str | Iterable[str] | None = None,
    *,
    certificates: str | os.PathLike[str] | None = None,
    token: str | Callable[[], str] | None = None,
    token_file: str | os.PathLike[str] | None = None,
    timeout: Duration = 10,
    owner: str | None = None,
) -> "Client":
    """Creates a client, which connects at its first call. See `lockstep.connect`."""
    return Client(
        read_settings(os.environ, endpoints, certificates, token, timeout, owner, token_file)
    )


class Client:
    """The methods of `lockstep.Client` for asyncio. A client belongs to no event loop.

    Await an Opening, or use it in `async with`. To end a wait, cancel its task.
    """

    def __init__(self, settings: Settings) -> None:
        self._blocking = _client.Client(settings)
        self._threads = Threads(self._blocking._leases)
        self.kv = Keys(self._threads, self._blocking.kv)
        self.ids = Ids(self._threads, self._blocking.ids)

    def lock(
        self,
        name: str,
        *more_names: str,
        wait: Duration = 0,
        ttl: Duration = 15,
        shared: bool = False,
        max_hold: Duration | None = None,
        fail_on_deadlock: bool = False,
        job: bool | Duration = False,
        cron: str | None = None,
        zone: Zone | None = None,
        grace: Duration | None = None,
        due: Due | None = None,
    ) -> Opening[Grant]:
        """Acquires a lock, or several together. Raises BusyError when the wait is over."""
        lock = partial(
            self._blocking.lock,
            name,
            *more_names,
            wait=wait,
            ttl=ttl,
            shared=shared,
            max_hold=max_hold,
            fail_on_deadlock=fail_on_deadlock,
            job=job,
            cron=cron,
            zone=zone,
            grace=grace,
            due=due,
        )
        return acquire(self._threads, Grant, lock, Wait(wait, "lock", (name, *more_names)))

    def mutex(
        self,
        name: str,
        *,
        wait: Duration = math.inf,
        ttl: Duration = 15,
        shared: bool = False,
        max_hold: Duration | None = None,
        fail_on_deadlock: bool = False,
    ) -> Mutex:
        """Returns a reusable object for a lock."""
        return Mutex(
            name,
            partial(
                self.lock,
                name,
                wait=wait,
                ttl=ttl,
                shared=shared,
                max_hold=max_hold,
                fail_on_deadlock=fail_on_deadlock,
            ),
        )

    lock_status = on_thread(_client.Client.lock_status)

    def semaphore(
        self,
        name: str,
        *,
        limit: int,
        permits: int = 1,
        wait: Duration = 0,
        ttl: Duration = 15,
        max_hold: Duration | None = None,
        fail_on_deadlock: bool = False,
    ) -> Opening[Grant]:
        """Acquires `permits` of the `limit` that all clients share. The rest is as for a lock."""
        function = partial(
            self._blocking.semaphore,
            name,
            limit=limit,
            permits=permits,
            wait=wait,
            ttl=ttl,
            max_hold=max_hold,
            fail_on_deadlock=fail_on_deadlock,
        )
        return acquire(self._threads, Grant, function, Wait(wait, "semaphore", (name,)))

    def election(
        self,
        name: str,
        *,
        ttl: Duration = 15,
        value: str | None = None,
        priority: int | None = None,
    ) -> Election:
        """Returns an election, in which this client publishes `value` when it leads."""
        election = self._blocking.election(name, ttl=ttl, value=value, priority=priority)
        return Election(self._threads, election)

    def shards(
        self,
        name: str,
        count: int | None = None,
        *,
        worker: str | None = None,
        ttl: Duration = 15,
        weight: int = 1,
        maximum: int | None = None,
        grace: Duration = 0,
        initial_delay: Duration = 0,
        rebalance_delay: Duration = 0,
        give_back_after: Duration = 10,
        report_error_messages: bool = False,
    ) -> ShardGroup:
        """Returns a group, whose shards the cluster divides among the workers that call `run`."""
        group = self._blocking.shards(
            name,
            count,
            worker=worker,
            ttl=ttl,
            weight=weight,
            maximum=maximum,
            grace=grace,
            initial_delay=initial_delay,
            rebalance_delay=rebalance_delay,
            give_back_after=give_back_after,
            report_error_messages=report_error_messages,
        )
        return ShardGroup(self._threads, group)

    def shard_groups(
        self, prefix: str = "", *, problems: bool = False
    ) -> AsyncIterator[GroupSummary]:
        """Yields the groups with a prefix, by name. It reads page by page."""
        return self._threads.items(group_pages(self._blocking._api, prefix, problems))

    signed_grant = on_thread(_client.Client.signed_grant)

    def once(
        self,
        name: str,
        *,
        every: Duration | None = None,
        period: str | None = None,
        ttl: Duration = 15,
        max_hold: Duration | None = None,
        wait: Duration = 0,
        cron: str | None = None,
        zone: Zone | None = None,
        grace: Duration | None = None,
        due: Due | None = None,
    ) -> Opening[Claim]:
        """Claims the work of a period. Raises BusyError if that work runs or is done."""
        function = partial(
            self._blocking.once,
            name,
            every=every,
            period=period,
            ttl=ttl,
            max_hold=max_hold,
            wait=wait,
            cron=cron,
            zone=zone,
            grace=grace,
            due=due,
        )
        return acquire(self._threads, Claim, function, Wait(wait, "once", (name,)))

    def lease(
        self, ttl: Duration = 15, *, labels: Mapping[str, str] | None = None
    ) -> Opening[Lease]:
        """Grants a lease, which the client renews."""
        return acquire(self._threads, Lease, partial(self._blocking.lease, ttl, labels=labels))

    def register(self, key: Data, value: Data, *, ttl: Duration = 15) -> Opening[Registration]:
        """Writes a key that exists while this client runs, and for at most `ttl` longer."""

        async def run() -> Registration:
            function = partial(self._blocking.register, key, value, ttl=ttl)
            registration = await self._threads.call(function, _registration.Registration._abandon)
            return Registration(self._threads, registration)

        return Opening(run())

    def watch(
        self,
        key: Data,
        *,
        prefix: bool = False,
        initial: bool = False,
        from_revision: int | None = None,
        previous: bool = False,
        lazy: bool = False,
    ) -> Opening[Watch[Event]]:
        """Watches a key, or all keys with a prefix, from now on."""
        function = partial(
            self._blocking.watch,
            key,
            prefix=prefix,
            initial=initial,
            from_revision=from_revision,
            previous=previous,
            lazy=lazy,
        )
        return open_watch(self._threads, function)

    def cache(self, prefix: Data) -> Opening[PrefixCache]:
        """Loads the keys with a prefix into a local copy, which follows their changes."""

        async def run() -> PrefixCache:
            function = partial(self._blocking.cache, prefix)
            cache = await self._threads.call(function, _prefix_cache.PrefixCache.close)
            return PrefixCache(self._threads, cache)

        return Opening(run())

    def on_connection_change(self, listener: Callable[[ConnectionState], object]) -> Subscription:
        """Reports the present state and each change, in order on the present loop."""
        return self._blocking.on_connection_change(CallbackQueue().in_order(listener))

    async def close(self) -> None:
        """Ends calls and watches. It cancels blocks once, which keep their grants to their end."""
        await self._threads.finish(self._close)

    async def __aenter__(self) -> "Client":
        return self

    async def __aexit__(self, *exception: object) -> None:
        await self.close()

    def _close(self) -> None:
        self._threads.await_abandoned()
        self._blocking.close()
