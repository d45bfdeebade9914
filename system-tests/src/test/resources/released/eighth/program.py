"""A program for version 0.8.0."""

import datetime
import json
import os
import sys
import urllib.request

import lockstep

prefix = sys.argv[1]
yearly = {"cron": "0 3 1 1 *", "zone": "Europe/Berlin", "grace": 3600}
due = datetime.datetime(2020, 1, 1, 2, tzinfo=datetime.timezone.utc)


def job(name):
    url = os.environ["LOCKSTEP_ENDPOINTS"] + "/v1/jobs/" + prefix + name
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
        return json.load(response)


with lockstep.connect(owner="program") as ls:
    with ls.once(prefix + "report", due=due, **yearly) as claim:
        assert claim.due == due and claim.due.hour == 3
    assert job("report")["run"]["due"] == "2020-01-01T03:00:00+01:00"
    assert job("report")["schedule"]["grace_ms"] == 3_600_000

    with ls.lock(prefix + "lock", **yearly) as grant:
        assert (grant.due.month, grant.due.day) == (1, 1)
    assert job("lock")["state"] == "ok"

    with ls.once(prefix + "mail", period="may", every=86400):
        pass
    assert job("mail")["every_ms"] == 86_400_000
print("done")
