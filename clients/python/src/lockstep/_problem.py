"""Turns the error responses of a node into exceptions."""

from ._encoding import Json, parse_json
from ._errors import LockstepError, error_type


def read_problem(url: str, status: int, content: bytes) -> LockstepError:
    try:
        body = parse_json(content)
        code = str(body["code"])
    except LockstepError:
        message = (
            f"{url} responded with status {status} and no error code."
            " Check that it is a Lockstep node."
        )
        return LockstepError(
            "bad-response", message, "unknown" if status >= 500 else "not_applied", status
        )
    return error_type(code)(code, describe(body), body.get("outcome", "unknown"), status, body)


def describe(problem: Json) -> str:
    """Returns the message for an error response, or for the last frame of a denied watch."""
    if isinstance(needs := problem.get("needs"), dict):
        names = "".join(
            f", {field} {value!r}" for field, value in needs.items() if field not in ("on", "may")
        )
        permission = f"{needs.get('may')} on {needs.get('on')}{names}"
        return f"your user lacks the permission {permission}: ask an administrator to grant it"
    message = str(problem.get("detail", problem.get("title", problem["code"])))
    # The client manages the keys, so this advice means nothing to its user.
    return message.replace("; a new attempt needs a new Idempotency-Key", "")
