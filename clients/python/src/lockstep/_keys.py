"""Keys, counters and transactions."""

import operator
import re
from collections.abc import Iterable, Iterator

from ._api import Api
from ._encoding import (
    Data,
    Duration,
    Json,
    escape,
    key_field,
    key_target,
    read_key,
    to_bytes,
    ttl_text,
)
from ._errors import LockstepError
from ._grant import Grant, guard_headers
from ._key_value import KeyValue, read_key_value
from ._lease import Lease
from ._request import Request
from ._transaction import Compare, Step, TransactionResult, lease_id

_PAGE_KEYS = 10_000


class Keys:
    """The keys of the cluster. Keys and values are str or bytes.

    Reads are linearizable. With `stale=True` a node answers from its own state, also without a
    leader. A write with `if_held` raises GrantLostError unless the cluster still has that grant.
    A write with `if_revision` raises ConditionError unless the key has that `mod_revision`;
    0 demands a missing key.
    """

    def __init__(self, api: Api) -> None:
        self._api = api

    def get(self, key: Data, *, stale: bool = False) -> KeyValue | None:
        """Returns None for a missing key."""
        body = self._unless_missing(_request("GET", key, _consistency(stale)))
        return None if body is None else read_key_value(body)

    def items(self, prefix: Data, *, stale: bool = False) -> Iterator[KeyValue]:
        """Yields the keys with a prefix, in order and as of one revision. It reads page by page."""
        position = _consistency(stale)
        while True:
            query = {"prefix": True, "limit": _PAGE_KEYS, **position}
            page = self._api.call(_request("GET", prefix, query)).body
            yield from map(read_key_value, page["items"])
            if not page.get("more"):
                return
            # The state of a revision is the same on every node, so the leader need not confirm it.
            position = {
                **_consistency(stale=True),
                "at_revision": position.get("at_revision", page["revision"]),
                **key_field("after", read_key(page, "next")),
            }

    def put(
        self,
        key: Data,
        value: Data,
        *,
        lease: Lease | str | None = None,
        ttl: Duration | None = None,
        content_type: str | None = None,
        if_revision: int | None = None,
        if_held: Grant | None = None,
    ) -> int:
        """Returns the revision. The key ends with `lease` or after `ttl`, if you give one."""
        headers = guard_headers(if_held)
        if content_type is not None:
            if not re.fullmatch("[!-~][ -~]*", content_type):
                raise ValueError("content_type is not printable ASCII. Give one like text/csv.")
            headers["Content-Type"] = content_type
        path, query = key_target("/v1/kv/", key)
        query.update(lease=lease_id(lease), ttl=ttl_text(ttl), if_revision=if_revision)
        request = Request("PUT", path, query, to_bytes(value), headers)
        return int(self._api.call(request).body["revision"])

    def delete(
        self, key: Data, *, if_revision: int | None = None, if_held: Grant | None = None
    ) -> bool:
        """Returns whether the key existed."""
        request = _request("DELETE", key, {"if_revision": if_revision}, if_held)
        return self._unless_missing(request) is not None

    def delete_prefix(self, prefix: Data, *, if_held: Grant | None = None) -> int:
        """Deletes the keys with a prefix, and returns their number. It refuses over 10,000."""
        request = _request("DELETE", prefix, {"prefix": True}, if_held)
        return int(self._api.call(request).body["deleted"])

    def add(self, key: str, delta: int = 1, *, if_held: Grant | None = None) -> int:
        """Adds to a counter, which starts at 0, and returns its new value."""
        path, body = f"/v1/counters/{escape(key)}:add", {"delta": str(operator.index(delta))}
        request = Request("POST", path, body=body, headers=guard_headers(if_held))
        return int(self._api.call(request).body["value"])

    def touch(self, key: Data) -> bool:
        """Starts the `ttl` of a key again. Returns whether the key exists."""
        # The replay of a stored response would not restart the time.
        request = Request("POST", *key_target("/v1/touch/", key), repeatable=True)
        return self._unless_missing(request) is not None

    def txn(
        self,
        *,
        when: Iterable[Compare] = (),
        then: Iterable[Step] = (),
        otherwise: Iterable[Step] = (),
        if_held: Grant | None = None,
    ) -> TransactionResult:
        """Runs `then` if all comparisons hold, else `otherwise`, at one revision."""
        body: Json = {
            "if": [comparison.fields for comparison in when],
            "then": [step.fields for step in then],
            # Without "else" the status names the branch, also if only the outcome was stored.
            "else": [step.fields for step in otherwise] or None,
        }
        request = Request("POST", "/v1/txn", body=body, headers=guard_headers(if_held))
        try:
            response = self._api.call(request)
        except LockstepError as error:
            if error.code != "conditions-false":
                raise
            return TransactionResult({"branch": "else", "results": []}, only_then=False)
        return TransactionResult(response.body, only_then=not (body["if"] and body["else"]))

    def _unless_missing(self, request: Request) -> Json | None:
        try:
            return self._api.call(request).body
        except LockstepError as error:
            if error.code != "key-not-found":
                raise
            return None


def _request(method: str, key: Data, options: Json, guard: Grant | None = None) -> Request:
    path, query = key_target("/v1/kv/", key)
    return Request(method, path, {**query, **options}, headers=guard_headers(guard))


def _consistency(stale: bool) -> Json:
    return {"consistency": "stale"} if stale else {}
