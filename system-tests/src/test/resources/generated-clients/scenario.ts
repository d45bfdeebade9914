// Uses a generated client. GeneratedClientsIT gives the arguments and checks the output.
import * as api from "./client";

async function refused(call: Promise<unknown>): Promise<api.Problem> {
  try {
    await call;
  } catch (failure) {
    if (!(failure instanceof api.ResponseError)) throw failure;
    return api.ProblemFromJSON(await failure.response.json());
  }
  throw new Error("the request was not refused");
}

function print(...words: unknown[]): void {
  console.log(words.join(" "));
}

async function main(basePath: string, accessToken: string, name: string): Promise<void> {
  const config = new api.Configuration({ basePath, accessToken });
  const locks = new api.LocksApi(config);
  const keys = new api.KeysApi(config);

  const grant = await locks.acquireLock({ name, acquire: { ttl: "1h" } });
  const token = grant.token;
  print("acquired", grant.name, token);
  const busy = await refused(locks.acquireLock({ name }));
  print("refused", busy.status, busy.code, busy.holder?.sinceRevision);
  print("read", (await locks.getLock({ name })).token);
  print("renewed", (await locks.renewLock({ name, renewLock: { token } })).ttlMs);

  const ifLock = `${name};token=${String(token)}`;
  await keys.putKey({ key: name, ifLock, body: "blue" });
  const key = await keys.getKey({ key: name });
  print("wrote", key?.value, key?.modRevision);
  const swap = { key: name, ifRevision: key?.modRevision, body: "grün" };
  await keys.putKey(swap);
  print("swapped", (await keys.getKey({ key: name }))?.value);
  print("refused", (await refused(keys.putKey(swap))).code);
  print("listed", (await keys.getKey({ key: name, keys: true }))?.keys?.[0]);

  const won = await locks.campaign({ name, campaign: { ttl: "1h", value: "here" } });
  print("elected", (await locks.getElection({ name }))?.value, won.token);
  await locks.resign({ name, right: { token: won.token } });

  await locks.releaseLock({ name, releaseLock: { token } });
  print("refused", (await refused(keys.putKey({ key: name, ifLock, body: "late" }))).code);
  print("cluster", (await new api.ClusterApi(config).getCluster()).revision);
}

void main(process.argv[2], process.argv[3], process.argv[4]);
