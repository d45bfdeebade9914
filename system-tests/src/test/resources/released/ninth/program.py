"""A program for version 0.9.0."""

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


with lockstep.connect(owner="first-host") as ls, ls.once(prefix + "mail", period="may"):
    pass
try:
    with lockstep.connect(owner="second-host") as ls, ls.once(prefix + "mail", period="may"):
        sys.exit("the period has run twice")
except lockstep.BusyError as error:
    assert error.code == "period-done"
assert job("mail")["last_success"]["owner"] == "first-host"
assert job("mail")["last_skipped_start"]["owner"] == "second-host"
print("done")
