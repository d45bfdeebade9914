"""The cluster that a client uses, and the clusters that a restore or a recovery has replaced."""

import re
import threading

from ._channel import NetworkError
from ._process import PerProcess

REPLACED = "it belongs to a replaced cluster"

_HALF_ID_LENGTH = 16
_REPLACED_MAX = 16
_UNKNOWN_EPOCH = -1


class ReplacedClusterError(NetworkError):
    """The client has discarded the response of a replaced cluster."""

    def __init__(self) -> None:
        super().__init__(REPLACED)


class OlderClusterError(ReplacedClusterError):
    """The epoch is lower: the cluster was recreated, or its successor does not name it."""


class KnownCluster:
    """Reads the headers Lockstep-Cluster and Lockstep-Epoch of all responses."""

    def __init__(self) -> None:
        self._lock = PerProcess(threading.RLock)
        self._current = ("", _UNKNOWN_EPOCH)
        self._replaced: tuple[str, ...] = ()

    @property
    def id(self) -> str:
        """Is empty until a response has named a cluster."""
        return self._current[0]

    def id_for_writes(self) -> str | None:
        """Returns the id that a write must demand, or None if the cluster has no predecessor."""
        cluster, epoch = self._current
        return cluster if epoch > 0 else None

    def refuse_replaced(self, cluster: str) -> None:
        current = self.id
        if cluster != current and (cluster in self._replaced or _succeeds(current, cluster)):
            raise ReplacedClusterError

    def observe(self, cluster: str, epoch_text: str, gone: str | None) -> None:
        """Adopts a successor or a recreated cluster, or raises ReplacedClusterError.

        `gone` is a cluster for which no endpoint responds, so that an older one may follow it.
        """
        current, known = self._current
        if cluster == current and known != _UNKNOWN_EPOCH:
            return
        if not re.fullmatch("[0-9a-f]{32}", cluster):
            return
        epoch = int(epoch_text) if re.fullmatch("[0-9]{1,18}", epoch_text) else _UNKNOWN_EPOCH
        with self._lock.get():
            self.refuse_replaced(cluster)
            current, known = self._current
            if cluster == current:
                epoch = max(epoch, known)
            elif _succeeds(cluster, current) or _UNKNOWN_EPOCH < known < epoch:
                self._replaced = (current, *self._replaced)[:_REPLACED_MAX]
                if epoch == _UNKNOWN_EPOCH:  # A starting node omits it.
                    epoch = max(0, known) + 1
            elif known > max(0, epoch) and current != gone:
                raise OlderClusterError
            self._current = (cluster, epoch)


def _succeeds(later: str, earlier: str) -> bool:
    """The id of a cluster from a restore or a recovery ends as that of its predecessor begins."""
    return bool(earlier) and later[_HALF_ID_LENGTH:] == earlier[:_HALF_ID_LENGTH]
