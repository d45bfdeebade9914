"""Takes threads and sockets away from the client, and leaves them to the tests."""

import contextlib
import errno
import threading
from unittest import mock


@contextlib.contextmanager
def no_threads(message="can't start new thread"):
    start = threading.Thread.start

    def start_unless_the_clients(thread):
        if thread.name.startswith("lockstep-"):
            raise RuntimeError(message)
        start(thread)

    with (
        mock.patch("_thread.start_new_thread", side_effect=RuntimeError(message)),
        mock.patch.object(threading.Thread, "start", start_unless_the_clients),
    ):
        yield


def no_sockets(client):
    error = OSError(errno.EMFILE, "Too many open files")
    return mock.patch.object(client._api.connections.get(), "open_socket", side_effect=error)
