"""Converts names, values and durations to and from their forms in the HTTP API."""

import base64
import json
import math
import operator
from datetime import datetime, timedelta, timezone
from typing import Any, NoReturn
from urllib.parse import quote

from ._errors import bad_response

Data = str | bytes
Duration = float | timedelta
Json = dict[str, Any]


class _ResponseObject(dict[str, Any]):
    def __missing__(self, field: str) -> NoReturn:
        raise bad_response(f"The response lacks the field '{field}'")


_DECODER = json.JSONDecoder(object_hook=_ResponseObject)


def json_object(body: bytes) -> Json | None:
    try:
        value = _DECODER.decode(body.decode("utf-8", "surrogatepass"))
    except (json.JSONDecodeError, UnicodeDecodeError, RecursionError):
        return None
    except ValueError as error:
        # Any other comes from a signal handler of the program.
        if "integer string conversion" not in str(error):
            raise
        return None
    return value if isinstance(value, dict) else None


def seconds(setting: str, duration: Duration) -> float:
    """Returns the seconds of a duration, which may be infinite."""
    if isinstance(duration, timedelta):
        duration = duration.total_seconds()
    if isinstance(duration, bool) or not isinstance(duration, int | float):
        raise TypeError(f"{setting} is {duration!r}. Give a number of seconds or a timedelta.")
    if not duration >= 0:
        raise ValueError(f"{setting} is {duration} s. Give zero or more.")
    return duration


def millis(setting: str, duration: Duration) -> int:
    """Rounds up, because the client must never shorten a duration."""
    exact = seconds(setting, duration) * 1000
    if exact == math.inf:
        raise ValueError(f"{setting} is infinite. Give a finite duration.")
    return math.ceil(round(exact, 4))


def ttl_text(ttl: Duration | None) -> str | None:
    return None if ttl is None else f"{millis('ttl', ttl)}ms"


def escape(name: str) -> str:
    """Escapes a name for a path or a header."""
    if not isinstance(name, str):
        raise TypeError(f"The name is of the type {type(name).__name__}. Give a str.")
    # Proxies resolve the segments "." and "..", so a name with such a segment keeps no slashes.
    if name in (".", ".."):
        return "%2E" * len(name)
    return quote(name, safe="" if name.startswith(".") or "/." in name else "/")


def to_bytes(data: Data) -> bytes:
    """Encodes text as UTF-8. Surrogate escapes stand for other bytes, as in file names."""
    if isinstance(data, str):
        return data.encode(errors="surrogateescape")
    if not isinstance(data, bytes | bytearray | memoryview):
        raise TypeError(f"A key or value is of the type {type(data).__name__}. Give str or bytes.")
    return bytes(data)


def key_field(field: str, key: Data) -> dict[str, str]:
    """Returns the field for a key. A key that is not UTF-8 needs the suffix _b64."""
    raw = to_bytes(key)
    try:
        return {field: raw.decode()}
    except UnicodeDecodeError:
        return {f"{field}_b64": base64.urlsafe_b64encode(raw).decode()}


def key_target(route: str, key: Data) -> tuple[str, Json]:
    """Returns the path and the query that name a key below a route."""
    field = key_field("key", key)
    return (route + escape(field["key"]), {}) if "key" in field else (route, field)


def read_key(body: Json, field: str) -> str:
    if field in body:
        return str(body[field])
    return base64.urlsafe_b64decode(body[f"{field}_b64"] + "==").decode(errors="surrogateescape")


def value_field(value: Data) -> Json:
    """Base64 bounds the size of a value, whereas JSON needs six bytes for a control character."""
    return {"value_base64": base64.b64encode(to_bytes(value)).decode()}


def read_value(body: Json) -> bytes:
    return to_bytes(body["value"]) if "value" in body else base64.b64decode(body["value_base64"])


def read_time(body: Json) -> datetime | None:
    # Python 3.10 does not know the suffix Z.
    return datetime.fromisoformat(body["time"].replace("Z", "+00:00")) if "time" in body else None


def moment_field(setting: str, moment: int | datetime | None, revision: str, time: str) -> Json:
    """Returns the parameter with the name `revision` or `time`, as the moment needs."""
    if isinstance(moment, datetime):
        if moment.utcoffset() is None:
            raise ValueError(f"{setting} has no time zone. Give an aware datetime.")
        text = moment.astimezone(timezone.utc).isoformat(timespec="milliseconds")
        return {time: text.replace("+00:00", "Z")}
    if isinstance(moment, bool) or not isinstance(moment, int | None):
        raise TypeError(f"{setting} is {moment!r}. Give a revision or a datetime.")
    return {revision: moment}


def addition_fields(
    delta: int, minimum: int | None, maximum: int | None, ttl: Duration | None
) -> Json:
    """The numbers are text, to be exact beyond 2**53."""
    numbers = {"delta": operator.index(delta), **without_none({"min": minimum, "max": maximum})}
    texts = {name: str(operator.index(number)) for name, number in numbers.items()}
    return without_none({**texts, "ttl": ttl_text(ttl)})


def trim(text: str) -> str:
    """Removes what editors add to a setting: blanks, line ends and a byte-order mark."""
    return text.replace("\ufeff", "").strip()


def without_none(fields: Json) -> Json:
    return {name: value for name, value in fields.items() if value is not None}
