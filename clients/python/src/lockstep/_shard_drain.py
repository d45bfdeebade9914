"""Drains workers of a group, and waits until their shards have moved."""

import threading
from dataclasses import replace

from ._api import Api
from ._encoding import Json
from ._errors import UnavailableError, UntrustedError, cancelled
from ._grant import Target
from ._request import Request
from ._shard_join import call_group

_PAUSE_MIN = 0.05
_PAUSE_MAX = 1.0


class Drain:
    def __init__(
        self, api: Api, group: Target, workers: list[str], cancel: threading.Event | None = None
    ) -> None:
        self._api = api
        self._path = group.path()
        self._workers = workers
        self._is_cancelled = cancel.is_set if cancel else None

    def send(self, undo: bool = False) -> int:
        """Returns the number of shards that the workers still own."""
        body = {"workers": self._workers, "cancel": undo or None}
        request = Request("POST", f"{self._path}:drain", body=body, cancelled=self._is_cancelled)
        return int(self._api.call(request).body["owned"])

    def send_and_wait(self, wait: float) -> bool:
        """Returns whether the workers own nothing or are gone."""
        end, pause, is_sent = self._api.clock() + wait, _PAUSE_MIN, False
        while True:
            try:
                if not is_sent:
                    self.send()
                    is_sent = True
                owners = self._owners()
            except UnavailableError as outage:
                if isinstance(outage, UntrustedError) or self._api.clock() >= end:
                    raise
            else:
                if not owners or any(map(_has_stopped_draining, owners)):
                    return not owners
                if self._api.clock() >= end:
                    return False
            self._api.pause(max(0, min(pause, end - self._api.clock())), self._is_cancelled)
            self._api.check_wait()
            if self._is_cancelled and self._is_cancelled():
                raise cancelled()
            pause = min(2 * pause, _PAUSE_MAX)

    def _owners(self) -> list[Json]:
        request = Request("GET", self._path, cancelled=self._is_cancelled)
        if len(self._workers) == 1:
            request = replace(request, query={"worker": self._workers[0]})
        group, names = call_group(self._api, request), set(self._workers)
        workers = group["workers"] if group else []
        return [worker for worker in workers if worker["owned"] and worker["worker"] in names]


def _has_stopped_draining(worker: Json) -> bool:
    return worker["state"] == "active" and not worker.get("draining")
