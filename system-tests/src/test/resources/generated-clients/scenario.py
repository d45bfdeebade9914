"""Uses a generated client. GeneratedClientsIT gives the arguments and checks the output."""

import sys
from collections.abc import Callable

import openapi_client as api


def refused(call: Callable[[], object]) -> api.Problem:
    try:
        call()
    except api.ApiException as failure:
        assert isinstance(failure.data, api.Problem), failure
        return failure.data
    raise AssertionError("the request was not refused")


endpoint, token, name = sys.argv[1:]
client = api.ApiClient(api.Configuration(host=endpoint, access_token=token))
locks, keys = api.LocksApi(client), api.KeysApi(client)

grant = locks.acquire_lock(name, acquire=api.Acquire(ttl="1h"))
print("acquired", grant.name, grant.token)
busy = refused(lambda: locks.acquire_lock(name))
assert busy.holder
print("refused", busy.status, busy.code, busy.holder.since_revision)
print("read", locks.get_lock(name).token)
print("renewed", locks.renew_lock(name, api.RenewLock(token=grant.token)).ttl_ms)

guard = f"{name};token={grant.token}"
keys.put_key(name, if_lock=guard, body="blue")
key = keys.get_key(name)
print("wrote", key.value, key.mod_revision)
keys.put_key(name, if_revision=key.mod_revision, body="grün")
print("swapped", keys.get_key(name).value)
print("refused", refused(lambda: keys.put_key(name, if_revision=key.mod_revision, body="x")).code)
print("listed", *keys.get_key(name, keys=True).keys or [])

won = locks.campaign(name, campaign=api.Campaign(ttl="1h", value="here"))
print("elected", locks.get_election(name).value, won.token)
locks.resign(name, api.Right(token=won.token))

locks.release_lock(name, api.ReleaseLock(token=grant.token))
print("refused", refused(lambda: keys.put_key(name, if_lock=guard, body="late")).code)
print("cluster", api.ClusterApi(client).get_cluster().revision)
