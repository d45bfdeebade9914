"""The schedule of a job. Only the cluster parses it, and computes its due times."""

from datetime import datetime
from zoneinfo import ZoneInfo

from ._encoding import Duration, Json, millis, moment_field
from ._errors import bad_response

Zone = str | ZoneInfo
Due = str | datetime

_GRACE_MILLIS_MAX = 7 * 86_400_000


def schedule_fields(
    cron: str | None, zone: Zone | None, grace: Duration | None, due: Due | None
) -> Json:
    """Returns the fields for an acquire. Without a schedule there are none."""
    if cron is None:
        for setting, value in (("zone", zone), ("grace", grace), ("due", due)):
            if value is not None:
                raise ValueError(f"{setting} needs a schedule. Also give cron.")
        return {}
    if not isinstance(cron, str):
        raise TypeError(f"cron is {cron!r}. Give a str such as '0 3 * * *'.")
    fields = {"cron": cron, "zone": _zone_name(zone)}
    if grace is not None:
        if not 1000 <= (length := millis("grace", grace)) <= _GRACE_MILLIS_MAX:
            raise ValueError(f"grace is {grace}. Give 1 s to 7 days.")
        fields["grace"] = f"{length}ms"
    if isinstance(due, datetime):
        return {**fields, **moment_field("due", due, "due", "due")}
    if not isinstance(due, str | None):
        raise TypeError(f"due is {due!r}. Give a datetime, or a str such as '2027-03-01T03:00'.")
    return {**fields, "due": due}


def _zone_name(zone: Zone | None) -> str:
    if zone is None:
        raise ValueError("cron needs a zone. Give a name such as 'Europe/Berlin' or 'UTC'.")
    name = zone.key if isinstance(zone, ZoneInfo) else zone
    if not isinstance(name, str):
        raise TypeError(f"zone is {zone!r}. Give a ZoneInfo, or a name such as 'UTC'.")
    return name


def read_due(text: object) -> datetime:
    try:
        # Python 3.10 does not know the suffix Z.
        return datetime.fromisoformat(str(text).replace("Z", "+00:00"))
    except ValueError:
        raise bad_response("The response has an invalid due time") from None
