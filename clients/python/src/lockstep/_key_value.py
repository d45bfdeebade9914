"""A key with its value."""

from dataclasses import dataclass

from ._encoding import Json, read_key, read_value


@dataclass(frozen=True)
class KeyValue:
    """A key at one revision.

    Attributes:
        key: bytes that are not UTF-8 appear as surrogate escapes, as in file names. Every method
            accepts such a key, and `key.encode(errors="surrogateescape")` returns its bytes.
        version: the number of writes since the creation of the key.
    """

    key: str
    value: bytes
    content_type: str
    create_revision: int
    mod_revision: int
    version: int
    lease_id: str | None

    @property
    def text(self) -> str:
        """The value as UTF-8."""
        return self.value.decode()


def read_key_value(body: Json, key_field: str = "key") -> KeyValue:
    return KeyValue(
        read_key(body, key_field),
        read_value(body),
        body.get("content_type", "text/plain; charset=utf-8"),
        body["create_revision"],
        body["mod_revision"],
        body["version"],
        body.get("lease"),
    )
