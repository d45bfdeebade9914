"""The state of a sequence."""

from dataclasses import dataclass

from ._encoding import Json, read_key


@dataclass(frozen=True)
class SequenceInfo:
    """The state of a sequence.

    Attributes:
        reserved_below: all returned ids are less than this. The next id can be less too.
        max: the greatest id, if one was set.
        state: "active", except between a restore and the next use. Then it is "leaped", or
            "waiting" if the leap would pass `max`.
        backup_next: `reserved_below` before the restore; None if the state is "active".
    """

    name: str
    reserved_below: int
    max: int | None
    state: str
    backup_next: int | None


def read_sequence(body: Json) -> SequenceInfo:
    return SequenceInfo(
        name=read_key(body, "name"),
        reserved_below=int(body["reserved_below"]),
        max=int(body["max"]) if "max" in body else None,
        state=body.get("state", "active"),
        backup_next=int(body["backup_next"]) if "backup_next" in body else None,
    )
