"""A holder of FiveClientsIT."""

import math
import time

import lockstep

with lockstep.connect() as client, client.lock("app/job", wait=math.inf) as grant:
    print(f"begin python {grant.token}", flush=True)
    grant.stop.wait()
    time.sleep(1)
    print(f"end python {grant.token}", flush=True)
