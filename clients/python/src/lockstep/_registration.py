"""A key that exists as long as its client runs."""

import contextlib
import os
import threading
from functools import partial

from ._cleanup import Cleanup
from ._encoding import Data, Duration, to_bytes, ttl_text
from ._errors import GrantLostError, LockstepError, is_temporary
from ._key_value import KeyValue
from ._keys import Keys
from ._lease import Lease, take_lease
from ._leases import Leases, Take
from ._request import Request
from ._timer import GrantState

_RETRY_PAUSE = 1.0


class Registration:
    """A key on a lease. Closing the client closes it.

    The client writes the key again if the lease is lost, if the key is deleted, if a restore has
    undone its last write, or if the key changes on that lease.
    """

    def __init__(self, leases: Leases, key: Data, value: Data, ttl: Duration) -> None:
        self.key = key
        self._leases = leases
        self._kv = Keys(leases.api)
        self._value = to_bytes(value)
        self._creation = Request("POST", "/v1/leases", body={"ttl": ttl_text(ttl)})
        self._pid = os.getpid()
        # The first lock orders the writes, so that the last one has the newest value.
        self._writing, self._repairing = threading.RLock(), threading.Lock()
        self._lease: Lease | None = None
        self._revision = 0  # That of the last successful write.
        self._is_written = self._is_taken = self._closed = False

    @property
    def is_registered(self) -> bool:
        """Whether the client has written the present value, and its lease is not in doubt."""
        lease = self._lease
        return self._is_written and lease is not None and lease.state is GrantState.HELD

    def update(self, value: Data) -> None:
        """Changes the value. If this fails, the client repeats the write in the background."""
        if os.getpid() != self._pid:
            raise RuntimeError("The registration belongs to the parent process.")
        content = to_bytes(value)
        with self._writing:
            before = self._value
            try:
                self._is_written, self._value = False, content
                self._write()
            except BaseException as error:
                if _is_refused_value(error):
                    self._value = before  # No retry could write this value.
                self._leases.call_back(self._repair)
                raise

    def close(self) -> None:
        """Deletes the key, unless another client has written it since. See `Lease.release`."""
        self._mark_closed()
        if self._lease:
            self._lease.release()

    def __enter__(self) -> "Registration":
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        try:
            self.close()
        except LockstepError:
            # A failed deletion must not replace the exception of the block.
            if error is None:
                raise

    def _abandon(self) -> None:
        self._mark_closed()
        if self._lease:
            self._lease._abandon()

    def _mark_closed(self) -> None:
        self._closed = True
        self._leases.on_close.discard(self._abandon)

    def _write(self) -> None:
        with self._writing:
            self._check_open()
            if self._lease and self._lease._timer.is_live():
                # The lease may have ended since its last renewal.
                with contextlib.suppress(GrantLostError):
                    self._revision = self._kv.put(self.key, self._value, lease=self._lease)
                    self._is_written = True
                    return
            self._leases.acquire(self._write_on_new_lease)

    def _write_on_new_lease(self, cleanups: list[Cleanup]) -> "Registration":
        old, self._is_written = self._lease, False
        if old is None:
            # Without the permission to read, the client would never notice a deletion.
            self._kv.get(self.key)
        lease = take_lease(self._leases, Lease, self._creation, cleanups)
        self._revision = self._kv.put(self.key, self._value, lease=lease)
        self._lease = lease
        if old:
            old._abandon()
        else:
            self._leases.on_close.add(self._abandon)
        self._check_open()
        self._leases.api.check_open()
        self._is_written = True
        # A repair can take long, so it must not occupy the thread for warnings.
        lease._timer.on_lost(partial(self._leases.call_back, self._repair))
        lease.on_renewed(self._check_key)
        return self

    def _check_open(self) -> None:
        if self._closed:
            raise LockstepError("closed", "The registration is closed. Register the key again.")

    def _check_key(self) -> None:
        expected = self._revision
        with contextlib.suppress(LockstepError):  # The next renewal checks again.
            if self.is_registered and not self._may_stay(self._kv.get(self.key), expected):
                with self._writing:
                    if self._revision == expected:  # Otherwise an update has written it since.
                        self._is_written = False
                self._repair()

    def _may_stay(self, found: KeyValue | None, expected: int) -> bool:
        """Returns whether the key shows that write, or a later one that took it off the lease.

        The latter stays, so that two clients do not fight over the key.
        """
        if found is None or self._lease is None:
            return False
        is_taken = found.mod_revision > expected and found.lease_id != self._lease.id
        if is_taken and not self._is_taken:
            message = "Another client has written the key %r. Give each instance its own key."
            self._leases.api.log.warning(message, self.key)
        self._is_taken = is_taken
        return found.mod_revision == expected or is_taken

    def _needs_repair(self) -> bool:
        if self._closed or self._leases.api.closed or os.getpid() != self._pid:
            return False
        return not (self._is_written and self._lease and self._lease._timer.is_live())

    def _repair(self) -> None:
        api = self._leases.api
        while self._needs_repair() and self._repairing.acquire(blocking=False):
            try:
                self._write()
                api.log.info("The key %r is registered again.", self.key)
            except LockstepError as error:
                if self._needs_repair():
                    message = "The key %r is not registered. The client keeps trying. %s"
                    api.log.warning(message, self.key, str(error))
                    api.pause(_RETRY_PAUSE)
            finally:
                self._repairing.release()


def _is_refused_value(error: BaseException) -> bool:
    if not isinstance(error, LockstepError) or is_temporary(error):
        return False
    return error.status in (413, 422)


def take_registration(leases: Leases, key: Data, value: Data, ttl: Duration) -> Take[Registration]:
    """The result writes the key for the first time."""
    return Registration(leases, key, value, ttl)._write_on_new_lease
