"""The exceptions of the client."""

from collections.abc import Mapping
from typing import Any, Literal

Outcome = Literal["applied", "not_applied", "unknown"]


class LockstepError(Exception):
    """A call failed, after all retries that were safe and that its timeout allowed.

    Attributes:
        code: an error code of the HTTP API or of the client. It never changes its meaning.
        outcome: whether any attempt changed the cluster. After "unknown", read the state
            before you repeat a write.
        status: the HTTP status, or 0 if no response caused the error.
        problem: the body of the response, with fields such as "holder" or "needs".
    """

    def __init__(
        self,
        code: str,
        message: str,
        outcome: Outcome = "not_applied",
        status: int = 0,
        problem: Mapping[str, Any] | None = None,
    ) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.outcome = outcome
        self.status = status
        self.problem = dict(problem or {})

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"


class BusyError(LockstepError):
    """Another client has the grant, or the work of the period is done."""


class CancelledError(LockstepError):
    """The event that the caller passed as `cancel` has ended the wait."""


class ConditionError(LockstepError):
    """The key does not have the demanded revision, or a counter would leave its bounds."""

    @property
    def expires_in(self) -> float | None:
        """The seconds until the window of a rate limit ends; None for other refusals."""
        millis = self.problem.get("expires_in_ms")
        return None if millis is None else float(millis) / 1000


class GrantLostError(LockstepError):
    """A grant or lease is in doubt or has ended, or the cluster has refused its token."""


class UnavailableError(LockstepError):
    """No node could serve the call in time. The message names the endpoints tried."""


class UntrustedError(UnavailableError):
    """The client trusts the certificate of no node. That is a wrong setting, not an outage."""


class NoResourcesError(UnavailableError, RuntimeError):
    """The process can start no thread or open no socket. The call has sent nothing."""


def error_type(code: str) -> type[LockstepError]:
    """Returns the exception for an error code of the HTTP API."""
    if code in ("lock-held", "period-running", "period-done"):
        return BusyError
    if code in ("revision-mismatch", "key-exists", "key-missing", "out-of-bounds"):
        return ConditionError
    if code in ("grant-lost", "grant-forgotten", "not-holder", "stale-token"):
        return GrantLostError
    if code in ("lease-expired", "lease-not-found", "ticket-ended", "ticket-not-found"):
        return GrantLostError
    return LockstepError


def is_temporary(error: LockstepError) -> bool:
    """Returns whether the same call may succeed later. After 401, new credentials may arrive."""
    return isinstance(error, UnavailableError) or error.status in (401, 429) or error.status >= 500


def cancelled(outcome: Outcome = "not_applied") -> CancelledError:
    return CancelledError("cancelled", "The wait was cancelled.", outcome)


def client_closed(outcome: Outcome = "not_applied") -> LockstepError:
    return LockstepError("closed", "The client is closed. Create a new one.", outcome)


def no_resources(action: str, limit: str) -> NoResourcesError:
    message = f"The client cannot {action}. Raise the limit of {limit}, or use fewer."
    return NoResourcesError("no-resources", message)


def bad_response(fault: str) -> LockstepError:
    message = f"{fault}. Check that each endpoint is a Lockstep node."
    return LockstepError("bad-response", message, "unknown")
