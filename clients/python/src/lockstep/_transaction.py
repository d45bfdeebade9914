"""The comparisons, steps and results of transactions."""

from dataclasses import dataclass
from typing import Literal

from ._encoding import (
    Data,
    Duration,
    Json,
    addition_fields,
    key_field,
    read_key,
    ttl_text,
    value_field,
    without_none,
)
from ._errors import LockstepError
from ._key_value import KeyValue, read_key_value
from ._lease import LeaseRef

Operator = Literal["=", "!=", "<", ">"]


def lease_id(lease: LeaseRef | str | None) -> str | None:
    if not isinstance(lease, LeaseRef | str | None):
        raise TypeError(f"lease is of the type {type(lease).__name__}. Give a Lease or its id.")
    return lease.id if isinstance(lease, LeaseRef) else lease


@dataclass(frozen=True)
class Compare:
    """A condition of a transaction. The stored value is on the left of the operator.

    The revisions and the version of a missing key are 0.
    """

    fields: Json

    @staticmethod
    def exists(key: Data) -> "Compare":
        return Compare({**key_field("key", key), "exists": True})

    @staticmethod
    def absent(key: Data) -> "Compare":
        return Compare({**key_field("key", key), "exists": False})

    @staticmethod
    def empty(prefix: Data) -> "Compare":
        """Holds if no key has the prefix."""
        return Compare({**key_field("prefix", prefix), "empty": True})

    @staticmethod
    def value(key: Data, op: Operator, value: Data | int) -> "Compare":
        """Text and bytes compare as bytes, and never hold for a missing key.

        An int compares with the number of a counter. A missing key counts as 0, and it never holds
        for a value that is no such number.
        """
        operand = {"value": value} if isinstance(value, int) else value_field(value)
        return Compare({**key_field("key", key), "op": op, **operand})

    @staticmethod
    def mod_revision(key: Data, op: Operator, revision: int) -> "Compare":
        return Compare({**key_field("key", key), "op": op, "mod_revision": revision})

    @staticmethod
    def create_revision(key: Data, op: Operator, revision: int) -> "Compare":
        return Compare({**key_field("key", key), "op": op, "create_revision": revision})

    @staticmethod
    def version(key: Data, op: Operator, version: int) -> "Compare":
        return Compare({**key_field("key", key), "op": op, "version": version})


@dataclass(frozen=True)
class Step:
    """A step of a transaction. A branch may change each key only once."""

    fields: Json

    @staticmethod
    def put(
        key: Data,
        value: Data,
        *,
        lease: LeaseRef | str | None = None,
        ttl: Duration | None = None,
        content_type: str | None = None,
    ) -> "Step":
        options = {"lease": lease_id(lease), "ttl": ttl_text(ttl), "content_type": content_type}
        return Step({**key_field("put", key), **value_field(value), **without_none(options)})

    @staticmethod
    def add(
        key: Data,
        delta: int = 1,
        *,
        minimum: int | None = None,
        maximum: int | None = None,
        ttl: Duration | None = None,
    ) -> "Step":
        """A sum outside the bounds makes the whole transaction raise ConditionError.

        If the key is new or has no lease, it is deleted after `ttl`.
        """
        return Step({**key_field("add", key), **addition_fields(delta, minimum, maximum, ttl)})

    @staticmethod
    def get(key: Data) -> "Step":
        return Step(key_field("get", key))

    @staticmethod
    def items(prefix: Data, limit: int = 1000) -> "Step":
        return Step({**key_field("get", prefix), "prefix": True, "limit": limit})

    @staticmethod
    def delete(key: Data) -> "Step":
        return Step(key_field("delete", key))

    @staticmethod
    def delete_prefix(prefix: Data) -> "Step":
        return Step({**key_field("delete", prefix), "prefix": True})


class TransactionResult:
    """The results of the branch that ran. The methods take the position of a step, from 0.

    If a response was lost and too long for the cluster to store, the retry learns only that the
    transaction was applied. Reading an unknown result then raises the code `result-not-stored`.
    """

    def __init__(self, body: Json, only_then: bool) -> None:
        self._body = body
        self._only_then = only_then

    @property
    def succeeded(self) -> bool:
        """Whether all comparisons held, so that `then` ran."""
        return self._only_then or self._stored()["branch"] == "then"

    @property
    def revision(self) -> int | None:
        """The revision after the transaction; None if it failed and had no `otherwise`."""
        return self._body.get("revision")

    def get(self, step: int) -> KeyValue | None:
        result = self._result(step, "found", "Step.get")
        return read_key_value(result, read_key(result, "get")) if result["found"] else None

    def items(self, step: int) -> list[KeyValue]:
        return [read_key_value(item) for item in self._result(step, "items", "Step.items")["items"]]

    def has_more(self, step: int) -> bool:
        """Returns whether the prefix of a Step.items has more keys than its limit."""
        return bool(self._result(step, "items", "Step.items")["more"])

    def counter(self, step: int) -> int:
        return int(self._result(step, "add", "Step.add")["value"])

    def deleted(self, step: int) -> int:
        return int(self._result(step, "deleted", "Step.delete")["deleted"])

    def __bool__(self) -> bool:
        return self.succeeded

    def __repr__(self) -> str:
        return f"TransactionResult({self._body})"

    def _result(self, step: int, field: str, kind: str) -> Json:
        results: list[Json] = self._stored()["results"]
        if not 0 <= step < len(results) or not {field, f"{field}_b64"} & results[step].keys():
            raise ValueError(f"The branch that ran has no {kind} at {step}. Check `succeeded`.")
        return results[step]

    def _stored(self) -> Json:
        if "branch" not in self._body:
            message = (
                "The transaction was applied, but its response got lost and was too long to store."
                " Read the keys again."
            )
            raise LockstepError("result-not-stored", message, "applied")
        return self._body
