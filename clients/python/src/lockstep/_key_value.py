"""A key with its value."""

from dataclasses import dataclass, field
from datetime import datetime

from ._encoding import Json, read_key, read_time, read_value


@dataclass(frozen=True)
class KeyValue:
    """A key at one revision.

    Attributes:
        key: bytes that are not UTF-8 appear as surrogate escapes, as in file names. Every method
            accepts such a key, and `key.encode(errors="surrogateescape")` returns its bytes.
        version: the number of writes since the creation of the key.
        time: the time of the last put, by the cluster's clock. Old data can have None.
        author: the user who made the change; None if the cluster made it, as at an expiry.
    """

    key: str
    value: bytes
    content_type: str
    create_revision: int
    mod_revision: int
    version: int
    lease_id: str | None
    time: datetime | None = field(default=None, compare=False)
    author: str | None = field(default=None, compare=False)

    @property
    def text(self) -> str:
        """The value as UTF-8."""
        return self.value.decode()


def read_key_value(body: Json, key: str | None = None, revision: Json | None = None) -> KeyValue:
    """`key` and `revision`, which has the time and author, are in `body` unless you give them."""
    revision = revision or body
    return KeyValue(
        read_key(body, "key") if key is None else key,
        read_value(body),
        body.get("content_type", "text/plain; charset=utf-8"),
        body["create_revision"],
        body["mod_revision"],
        body["version"],
        body.get("lease"),
        read_time(revision),
        revision.get("author"),
    )
