"""The entry point of the library."""

import math
import os
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial

from ._acquire import Acquisition
from ._api import Api
from ._election import Election
from ._encoding import Data, Duration, Json, millis, seconds, ttl_text
from ._grant import Grant, Target
from ._ids import Ids
from ._intent import EVERY_MILLIS_MAX, Intent
from ._keys import Keys
from ._lease import Lease, take_lease
from ._leases import Leases
from ._lock_status import LockStatus, read_lock_status
from ._monitor import ConnectionState, Subscription
from ._mutex import Mutex
from ._once import Claim, choose_period
from ._prefix_cache import PrefixCache
from ._registration import Registration, take_registration
from ._request import Request
from ._schedule import Due, Zone, schedule_fields
from ._settings import Settings, read_settings
from ._shard import Shard, sign
from ._shard_give_back import GiveBackRule
from ._shard_group import ShardGroup, group_pages, worker_fields
from ._shard_status import GroupSummary
from ._watch import Watch


def connect(
    endpoints: str | Iterable[str] | None = None,
    *,
    certificates: str | os.PathLike[str] | None = None,
    token: str | Callable[[], str] | None = None,
    token_file: str | os.PathLike[str] | None = None,
    timeout: Duration = 10,
    owner: str | None = None,
) -> "Client":
    """Creates a client, which connects at its first call. A wrong setting raises ValueError.

    Args:
        endpoints: the URLs of the nodes, as a list or separated by commas. The default is
            LOCKSTEP_ENDPOINTS, else the three nodes of `lockstep up`.
        certificates: the folder of `lockstep certs user`. The default is LOCKSTEP_CERTS.
            The client follows changes of its files.
        token: a bearer token, or a callable that returns the present one. The default is
            LOCKSTEP_AUTH_TOKEN. A background thread calls the callable up to once a second while
            the client sends requests, and after a 401.
        token_file: a file with the token, whose changes the client follows. The default is
            LOCKSTEP_AUTH_TOKEN_FILE, unless there is a token.
        timeout: the time for one call with its retries. A wait is added to it.
        owner: the name that others see as the holder of a grant. The default is PID@HOST.
    """
    return Client(
        read_settings(os.environ, endpoints, certificates, token, timeout, owner, token_file)
    )


class Client:
    """A thread-safe client; `connect` creates it. Durations are seconds or timedeltas."""

    def __init__(self, settings: Settings) -> None:
        self._api = Api(settings)
        self._leases = Leases(self._api)
        self.kv = Keys(self._api)
        self.ids = Ids(self._leases)

    def lock(
        self,
        name: str,
        *more_names: str,
        wait: Duration = 0,
        ttl: Duration = 15,
        shared: bool = False,
        cancel: threading.Event | None = None,
        max_hold: Duration | None = None,
        fail_on_deadlock: bool = False,
        job: bool | Duration = False,
        cron: str | None = None,
        zone: Zone | None = None,
        grace: Duration | None = None,
        due: Due | None = None,
    ) -> Grant:
        """Acquires a lock, or several together. Raises BusyError when the wait is over.

        Args:
            wait: the longest time in the queue or in an outage; math.inf waits without end.
            ttl: the time after which the cluster frees the lock of a failed client.
            shared: other shared holders may have the lock at the same time.
            cancel: ends the wait with CancelledError, and later sets `stop` of the grant.
            max_hold: after this time the grant is in doubt for good, so that the work stops.
            fail_on_deadlock: a wait in a deadlock may raise LockstepError with the code "deadlock".
            job: `lockstep jobs` lists its runs. A duration is the period in which it must succeed.
            cron, zone, grace, due: make it a job with a schedule, as for `once`. Unlike `once`,
                a lock does not skip a finished due time.
        """
        names = tuple(dict.fromkeys((name, *more_names)))
        if shared and len(names) > 1:
            raise ValueError("Several locks cannot be shared. Acquire each one alone.")
        schedule = schedule_fields(cron, zone, grace, due)
        if schedule and len(names) > 1:
            raise ValueError("Several locks cannot have a schedule. Give one name.")
        if schedule and not isinstance(job, bool):
            raise ValueError("The job has both an interval and a schedule. Give job or cron.")
        fields = {"mode": "shared" if shared else None, **schedule}
        intent = Intent(max_hold, fail_on_deadlock, job)
        acquisition = self._acquisition(Target("lock", names), fields, intent, ttl, wait, cancel)
        return self._leases.acquire(acquisition.take)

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
        """Returns a reusable object for a lock. `wait` applies to its blocks and its decorator."""
        target, fields = Target("lock", (name,)), {"mode": "shared" if shared else None}
        intent = Intent(max_hold, fail_on_deadlock)
        return Mutex(
            self._leases, name, wait, partial(self._acquisition, target, fields, intent, ttl)
        )

    def lock_status(self, name: str) -> LockStatus:
        """Returns the holders and the queue of a lock."""
        return read_lock_status(self._api, name)

    def semaphore(
        self,
        name: str,
        *,
        limit: int,
        permits: int = 1,
        wait: Duration = 0,
        ttl: Duration = 15,
        cancel: threading.Event | None = None,
        max_hold: Duration | None = None,
        fail_on_deadlock: bool = False,
    ) -> Grant:
        """Acquires `permits` of the `limit` that all clients share. The rest is as for a lock."""
        fields = {"limit": limit, "permits": permits}
        target = Target("semaphore", (name,))
        intent = Intent(max_hold, fail_on_deadlock)
        return self._leases.acquire(
            self._acquisition(target, fields, intent, ttl, wait, cancel).take
        )

    def election(
        self,
        name: str,
        *,
        ttl: Duration = 15,
        value: str | None = None,
        priority: int | None = None,
    ) -> Election:
        """Returns an election, in which this client publishes `value` when it leads."""
        return Election(self._leases, name, ttl, value, priority)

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
        """Returns a group, whose shards the cluster divides among the workers that call `run`.

        Args:
            count: the number of shards. Without it, `run` joins an existing group of any count.
            worker: a name that is unique in the group. The default is the client's owner with a
                random suffix.
            ttl: the time after which the shards of a failed worker move.
            weight: the worker's share, relative to the weights of the others.
            maximum: the most shards that the worker takes.
            grace: the time for which its shards wait for the worker to return under its name.
            initial_delay: the time for which a group without workers waits for further ones, so
                that the first does not take all shards.
            rebalance_delay: the time after its join in which the worker takes only unowned and
                drained shards.
            give_back_after: the time for which a task must keep failing until its shard moves.
            report_error_messages: all readers of the group see the message of the task's
                exception, and not only its type.
        """
        fields = worker_fields(worker, ttl, weight, maximum, grace, initial_delay, rebalance_delay)
        rule = GiveBackRule(seconds("give_back_after", give_back_after), report_error_messages)
        return ShardGroup(self._leases, name, count, fields, rule)

    def shard_groups(self, prefix: str = "", *, problems: bool = False) -> Iterator[GroupSummary]:
        """Yields the groups with a prefix, by name. It reads page by page.

        Args:
            problems: only groups with shards that are unowned, overdue, failing, given back or
                long reserved.
        """
        for page in group_pages(self._api, prefix, problems):
            yield from page

    def signed_grant(self, shard: Shard) -> str | None:
        """Returns a JWS with which another service can verify that this worker owns the shard.

        Returns None if the node cannot sign. Raises GrantLostError unless the shard is HELD.
        """
        return sign(self._api, shard)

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
    ) -> Claim:
        """Claims the work of a period. Raises BusyError if that work runs or is done.

        Without `period` or an earlier `due`, it is also busy while an earlier run goes on.

        Args:
            every: the length of the periods, of which the first began on 1970-01-01 at 00:00 UTC.
            period: your own name for the period. `every` then only states the interval in which
                the job must succeed.
            wait: the longest time to wait while another client runs it, to take over if that fails.
            cron: a schedule such as "0 3 * * 1-5", in place of `every` and `period`. The period
                is its latest due time, by the cluster's clock.
            zone: the time zone of `cron`, such as "Europe/Berlin". A schedule needs it.
            grace: the job is late if no run begins this long after a due time. The default is
                10 minutes.
            due: an earlier due time, to catch up. Text without an offset is a time in `zone`.
        """
        fields = schedule_fields(cron, zone, grace, due)
        if not fields:
            fields = {"period": choose_period(time.time(), every, period)}
        elif every is not None or period is not None:
            raise ValueError("cron chooses the period. Give neither every nor period with it.")
        job = every if every and millis("every", every) <= EVERY_MILLIS_MAX else False
        owner = self._api.settings.owner_name()
        intent = Intent(max_hold, job=job, owner=owner, clock_selects_period=period is None)
        target = Target("once", (name,))
        acquisition = Acquisition(self._leases, Claim, target, fields, ttl, wait, intent=intent)
        return self._leases.acquire(acquisition.take)

    def lease(self, ttl: Duration = 15, *, labels: Mapping[str, str] | None = None) -> Lease:
        """Grants a lease, which the client renews."""
        body = {"ttl": ttl_text(ttl), "labels": dict(labels) if labels else None}
        request = Request("POST", "/v1/leases", body=body)
        return self._leases.acquire(partial(take_lease, self._leases, Lease, request))

    def register(self, key: Data, value: Data, *, ttl: Duration = 15) -> Registration:
        """Writes a key that exists while this client runs, and for at most `ttl` longer."""
        return self._leases.acquire(take_registration(self._leases, key, value, ttl))

    def watch(
        self,
        key: Data,
        *,
        prefix: bool = False,
        initial: bool = False,
        from_revision: int | None = None,
        previous: bool = False,
        lazy: bool = False,
    ) -> Watch:
        """Watches a key, or all keys with a prefix, from now on.

        Args:
            initial: the first event is the present State.
            from_revision: the watch begins with the changes of this revision. One beyond the
                cluster's next revision causes a Reset.
            previous: each change also has the key as it was before.
            lazy: the first iteration connects, and waits out an outage. It needs `initial` or
                `from_revision`.
        """
        return Watch(self._api, key, prefix, initial, from_revision, previous, lazy)

    def cache(self, prefix: Data) -> PrefixCache:
        """Loads the keys with a prefix into a local copy, which follows their changes."""
        return PrefixCache(self._api, prefix)

    def on_connection_change(self, listener: Callable[[ConnectionState], object]) -> Subscription:
        """Reports the present state and each change. An idle client checks it once a second."""
        return Subscription(self._api, listener)

    def close(self) -> None:
        """Ends calls, watches and registrations, and gives open clean-ups up to 2 s.

        Blocks, leaders and the tasks of shards are told to stop, and get up to 2 s for it. The
        client renews their grants until they have ended, also after this call, and then releases
        them. Other grants become lost and expire after their TTL, because their work may still run.
        """
        try:
            self._leases.prepare_close()
        finally:
            self._api.close()
            self._leases.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def _acquisition(
        self,
        target: Target,
        fields: Json,
        intent: Intent,
        ttl: Duration,
        wait: Duration,
        cancel: threading.Event | None = None,
    ) -> Acquisition[Grant]:
        fields = {**fields, "owner": self._api.settings.owner_name()}
        return Acquisition(self._leases, Grant, target, fields, ttl, wait, cancel, intent)
