#!/usr/bin/env python3
"""Runs a command at most once in each interval, and stores its output in reports/PERIOD.

Start the worker on several hosts. One leads and runs the command; another takes over if it fails.
LOCKSTEP_ENDPOINTS has the URLs of the nodes, separated by commas.
"""

import argparse
import logging
import signal
import subprocess
import threading

import lockstep

log = logging.getLogger("worker")


def run_job(
    ls: lockstep.Client, leadership: lockstep.Leadership, every: float, command: list[str]
) -> None:
    # The period is done before the job starts, so the next leader does not start it again.
    with ls.once("report", every=every) as claim:
        period = claim.period
    log.info("started %s", period)
    job = subprocess.run(command, stdout=subprocess.PIPE)
    if job.returncode != 0:
        log.error("failed %s: the command exited with %d", period, job.returncode)
        return
    try:
        # The cluster refuses this write if the worker no longer leads, for example after a pause.
        ls.kv.put(f"reports/{period}", job.stdout, if_held=leadership)
        log.info("stored %s", period)
    except lockstep.GrantLostError as error:
        log.warning("refused %s: %s", period, error)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--every", type=float, default=60, help="the interval in seconds")
    parser.add_argument("--ttl", type=float, default=15, help="seconds until a takeover")
    parser.add_argument("command", nargs="+", help="the command and its arguments, after --")
    options = parser.parse_args()
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")

    shutdown = threading.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: shutdown.set())

    def lead(leadership: lockstep.Leadership) -> None:
        log.info("leading with token %d", leadership.token)
        while not leadership.stop.wait(min(options.every / 4, 1)):
            try:
                run_job(ls, leadership, options.every, options.command)
            except lockstep.BusyError:
                pass  # The job of this interval has started already.
            except (lockstep.UnavailableError, lockstep.GrantLostError) as error:
                log.warning("%s", error)

    with lockstep.connect() as ls:
        log.info("campaigning")
        ls.election("worker", ttl=options.ttl).run(lead, cancel=shutdown)


if __name__ == "__main__":
    main()
