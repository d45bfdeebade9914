"""The times of a lease."""

import math
from dataclasses import dataclass

from ._request import Response


@dataclass(frozen=True)
class Expiry:
    """The times of a lease, in seconds on the client's clock."""

    ttl: float
    renew_at: float
    deadline: float
    # The latest time that the lease's worker id may use, in milliseconds since 1970.
    max_timestamp_ms: float = math.inf

    @staticmethod
    def of(response: Response) -> "Expiry":
        """Counts from the moment of sending, because the response may have been slow."""
        body = response.body
        start = response.sent_at + body.get("waited_ms", 0) / 1000
        return Expiry(
            body["ttl_ms"] / 1000,
            start + body["renew_after_ms"] / 1000,
            start + body["expires_in_ms"] / 1000,
            body.get("max_timestamp_ms", math.inf),
        )

    def is_in_doubt(self, now: float) -> bool:
        return self.deadline - now <= self.ttl / 4
