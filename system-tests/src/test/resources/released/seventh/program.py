"""A program for version 0.7.0."""

import json
import os
import sys
import urllib.request

import lockstep

prefix = sys.argv[1]


def job(name):
    url = os.environ["LOCKSTEP_ENDPOINTS"] + "/v1/jobs/" + prefix + name
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
        return json.load(response)


with lockstep.connect(owner="program") as ls:
    try:
        with ls.once(prefix + "mail", period="monday"):
            raise KeyError("no input")
    except KeyError:
        assert job("mail")["run"]["result_detail"] == "KeyError", job("mail")
    with ls.once(prefix + "mail", period="monday", wait=30) as claim:
        assert claim.period == "monday"
    assert [run["result"] for run in job("mail")["runs"]] == ["success", "failure"]
    assert job("mail")["last_success"]["owner"] == "program"

    with ls.lock(prefix + "lock", job=86400):
        assert job("lock")["state"] == "running"
    with ls.lock(prefix + "lock", job=True):
        assert job("lock")["every_ms"] == 86_400_000
    assert job("lock")["state"] == "ok"
print("done")
