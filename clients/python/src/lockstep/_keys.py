"""Keys, counters and transactions."""

import random
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from datetime import datetime

from ._api import Api
from ._encoding import (
    Data,
    Duration,
    Json,
    addition_fields,
    escape,
    key_field,
    key_target,
    moment_field,
    read_key,
    to_bytes,
    ttl_text,
)
from ._errors import ConditionError, LockstepError
from ._grant import Guard, as_guard, guard_headers, report_refusal
from ._history import History, history_request, read_entry, read_history
from ._key_value import KeyValue, read_key_value
from ._lease import LeaseRef
from ._request import Request, Response
from ._transaction import Compare, Step, TransactionResult, lease_id

_PAGE_KEYS = 10_000


class Keys:
    """The keys of the cluster. Keys and values are str or bytes.

    Reads are linearizable. With `stale=True` a node answers from its own state, also without a
    leader. A write with `if_held` raises GrantLostError unless the cluster still has that grant.
    A write with `if_revision` raises ConditionError unless the key has that `mod_revision`;
    0 demands a missing key.
    """

    def __init__(self, api: Api, guards: tuple[Guard, ...] = ()) -> None:
        self._api = api
        self._guards = guards

    def guarded_by(self, grant: Guard) -> "Keys":
        """Returns a view of the same keys whose writes all have `if_held` for this grant.

        That includes `txn` and `touch`. A write's own `if_held` must hold too. Reads have no guard.
        """
        return Keys(self._api, (*self._guards, as_guard("grant", grant)))

    def get(
        self, key: Data, *, stale: bool = False, at: int | datetime | None = None
    ) -> KeyValue | None:
        """Returns None for a missing key. `at` reads the state at a past revision or time."""
        body = self._unless_missing(_request("GET", key, _state(stale, at)))
        return None if body is None else read_key_value(body)

    def items(
        self, prefix: Data, *, stale: bool = False, at: int | datetime | None = None
    ) -> Iterator[KeyValue]:
        """Yields the keys with a prefix, in order and as of one revision. It reads page by page."""
        for page in self._pages(prefix, stale, at):
            yield from page

    def history(
        self,
        key: Data,
        *,
        prefix: bool = False,
        since: int | datetime | None = None,
        newest_first: bool = False,
        limit: int = 100,
        stale: bool = False,
    ) -> History:
        """Returns the changes after a revision or time, as far as the cluster still has them."""
        request = history_request(key, since, newest_first, {"prefix": prefix, **_state(stale)})
        return History(*read_history(self._api, request, limit, read_entry))

    def put(
        self,
        key: Data,
        value: Data,
        *,
        lease: LeaseRef | str | None = None,
        ttl: Duration | None = None,
        content_type: str | None = None,
        if_revision: int | None = None,
        if_held: Guard | None = None,
    ) -> int:
        """Returns the revision. The key ends with `lease` or after `ttl`, if you give one."""
        headers = {}
        if content_type is not None:
            if not re.fullmatch("[!-~][ -~]*", content_type):
                raise ValueError("content_type is not printable ASCII. Give one like text/csv.")
            headers["Content-Type"] = content_type
        path, query = key_target("/v1/kv/", key)
        query.update(lease=lease_id(lease), ttl=ttl_text(ttl), if_revision=if_revision)
        request = Request("PUT", path, query, to_bytes(value), headers)
        return int(self._call(request, if_held).body["revision"])

    def update(
        self, key: Data, function: Callable[[bytes | None], Data], *, if_held: Guard | None = None
    ) -> bytes:
        """Replaces the value by the result of the function, and returns the new value.

        The function gets None for a missing key. After a concurrent write it runs again, so it
        should have no side effects. Conflicts for a whole timeout raise ConditionError. The key
        keeps its lease and content type.
        """
        end, pause = self._api.clock() + self._api.settings.timeout, 0.001
        while True:
            old, headers = self.get(key), {}
            value = to_bytes(function(old.value if old else None))
            path, query = key_target("/v1/kv/", key)
            query["if_revision"] = old.mod_revision if old else 0
            if old:
                query["keep_lease"] = True if old.lease_id else None
                headers["Content-Type"] = old.content_type
            try:
                self._call(Request("PUT", path, query, value, headers), if_held)
                return value
            except ConditionError as error:
                if error.outcome != "not_applied" or self._api.clock() >= end:
                    raise
            # A random pause keeps the competing clients from meeting again.
            self._api.pause(random.uniform(0, pause))
            pause = min(2 * pause, 0.128)

    def delete(
        self, key: Data, *, if_revision: int | None = None, if_held: Guard | None = None
    ) -> bool:
        """Returns whether the key existed."""
        request = _request("DELETE", key, {"if_revision": if_revision})
        return self._unless_missing(request, if_held) is not None

    def delete_prefix(self, prefix: Data, *, if_held: Guard | None = None) -> int:
        """Deletes the keys with a prefix, and returns their number. It refuses over 10,000."""
        request = _request("DELETE", prefix, {"prefix": True})
        return int(self._call(request, if_held).body["deleted"])

    def add(
        self,
        key: str,
        delta: int = 1,
        *,
        minimum: int | None = None,
        maximum: int | None = None,
        ttl: Duration | None = None,
        if_held: Guard | None = None,
    ) -> int:
        """Adds to a counter, which starts at 0, and returns its new value.

        A sum outside the bounds raises ConditionError, and leaves the counter unchanged.
        If the key is new or has no lease, it is deleted after `ttl`.
        """
        body = addition_fields(delta, minimum, maximum, ttl)
        request = Request("POST", f"/v1/counters/{escape(key)}:add", body=body)
        return int(self._call(request, if_held).body["value"])

    def touch(self, key: Data) -> bool:
        """Starts the `ttl` of a key again. Returns whether the key exists."""
        # The replay of a stored answer would not restart the time.
        request = Request("POST", *key_target("/v1/touch/", key), repeatable=True)
        return self._unless_missing(request) is not None

    def txn(
        self,
        *,
        when: Iterable[Compare] = (),
        then: Iterable[Step] = (),
        otherwise: Iterable[Step] = (),
        if_held: Guard | None = None,
    ) -> TransactionResult:
        """Runs `then` if all comparisons hold, else `otherwise`, at one revision."""
        body: Json = {
            "if": [comparison.fields for comparison in when],
            "then": [step.fields for step in then],
            # Without "else" the status names the branch, also if only the outcome was stored.
            "else": [step.fields for step in otherwise] or None,
        }
        request = Request("POST", "/v1/txn", body=body)
        try:
            response = self._call(request, if_held)
        except LockstepError as error:
            if error.code != "conditions-false":
                raise
            return TransactionResult({"branch": "else", "results": []}, only_then=False)
        return TransactionResult(response.body, only_then=not (body["if"] and body["else"]))

    def _pages(
        self, prefix: Data, stale: bool, at: int | datetime | None
    ) -> Iterator[list[KeyValue]]:
        position = _state(stale, at)
        while True:
            query = {"prefix": True, "limit": _PAGE_KEYS, **position}
            page = self._api.call(_request("GET", prefix, query)).body
            yield list(map(read_key_value, page["items"]))
            if not page.get("more"):
                return
            # The state of a revision is the same on every node, so the leader need not confirm it.
            position = {
                **_state(stale=True, at=position.get("at_revision") or page["revision"]),
                **key_field("after", read_key(page, "next")),
            }

    def _call(self, request: Request, if_held: Guard | None) -> Response:
        guards = self._guards if request.method != "GET" else ()
        if if_held is not None:
            guards += (as_guard("if_held", if_held),)
        try:
            return self._api.call(replace(request, headers=request.headers | guard_headers(guards)))
        except LockstepError as error:
            report_refusal(guards, error)
            raise

    def _unless_missing(self, request: Request, if_held: Guard | None = None) -> Json | None:
        try:
            return self._call(request, if_held).body
        except LockstepError as error:
            if error.code != "key-not-found":
                raise
            return None


def _request(method: str, key: Data, options: Json) -> Request:
    path, query = key_target("/v1/kv/", key)
    return Request(method, path, {**query, **options})


def _state(stale: bool, at: int | datetime | None = None) -> Json:
    """Returns the parameters that choose the state for a read."""
    consistency = "stale" if stale else None
    return {"consistency": consistency, **moment_field("at", at, "at_revision", "at_time")}
