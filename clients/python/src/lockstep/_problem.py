"""Turns the error responses of a node into exceptions."""

from ._encoding import Json
from ._errors import LockstepError, error_type


def read_problem(status: int, body: Json) -> LockstepError:
    code = body["code"]
    return error_type(code)(code, describe(body), body.get("outcome", "unknown"), status, body)


def describe(problem: Json) -> str:
    """Returns the message for an error response, or for the last frame of a denied watch."""
    if isinstance(needs := problem.get("needs"), dict):
        names = "".join(
            f", {field} {value!r}" for field, value in needs.items() if field not in ("on", "may")
        )
        permission = f"{needs.get('may')} on {needs.get('on')}{names}"
        return f"your user lacks the permission {permission}: ask an administrator to grant it"
    return str(problem.get("detail", problem.get("title", problem["code"])))
