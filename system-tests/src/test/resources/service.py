"""Starts a command as systemd would, and prints its log and its notifications.

It also sends SIGHUP from the launcher's first moments until the end of the start.
"""

import os
import signal
import socket
import sys
from pathlib import Path

launcher = os.getpid()
listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
listener.bind(f"\0lockstep-test-{launcher}")
listener.settimeout(0.02)
os.setsid()
signal.signal(signal.SIGHUP, signal.SIG_DFL)
if os.fork():
    output = os.fstat(1)
    os.environ.update(
        INVOCATION_ID="1",
        SYSTEMD_EXEC_PID=str(launcher),
        NOTIFY_SOCKET=f"@lockstep-test-{launcher}",
        JOURNAL_STREAM=f"{output.st_dev}:{output.st_ino}",
    )
    os.execv(sys.argv[1], sys.argv[1:])

has_begun = has_started = False
while os.getppid() == launcher:
    status = Path(f"/proc/{launcher}/status").read_text()
    has_begun |= "java" in status or bool(int(status.split("SigIgn:")[1].split()[0], 16) & 1)
    if has_begun and not has_started:
        os.kill(launcher, signal.SIGHUP)
    try:
        message = listener.recv(4096).replace(b"\n", b" ")
    except TimeoutError:
        continue
    has_started |= b"READY=1" in message
    os.write(2, message + b"\n")
