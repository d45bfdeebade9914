// A program for version 0.7.0.
import assert from "node:assert/strict";
import { escapeName, Lockstep, LockstepError } from "lockstep-client";

const prefix = process.argv[2];
const client = new Lockstep({ owner: "program", timeoutMs: 60_000 });
const code = (wanted) => (error) =>
  error instanceof LockstepError && error.code === wanted && !error.afterWork;
const token = (grant) => grant.token;
const fail = () => {
  throw new RangeError("the work has failed");
};
const job = async (name) => (await client.request("GET", "/v1/jobs/" + escapeName(name))).json();

const mail = prefix + "mail";
await assert.rejects(client.once(mail, { period: "monday" }, fail), RangeError);
assert.equal((await job(mail)).run.result_detail, "RangeError");
const checkPeriod = (claim) => assert.equal(claim.period, "monday");
assert.equal(await client.once(mail, { period: "monday", waitMs: 60_000 }, checkPeriod), true);
assert.equal(await client.once(mail, { period: "monday" }, fail), false);
assert.equal(await client.once(mail, { everyMs: 3_600_000 }, token), true);
assert.equal((await job(mail)).last_success.owner, "program");
await client.withLock(prefix + "job", { job: 86_400_000 }, token);
const { state, every_ms } = await job(prefix + "job");
assert.deepEqual([state, every_ms], ["ok", 86_400_000]);

const names = [prefix + "b", prefix + "a"];
const signal = await client.withLocks(names, { maxHoldMs: 3_600_000 }, async (grant) => {
  await assert.rejects(client.withLock(prefix + "b", { waitMs: 0 }, token), code("lock-held"));
  const path = "/v1/kv/" + escapeName(prefix + "key");
  await client.request("PUT", path, { body: "guarded", ifHeld: grant });
  return grant.signal;
});
assert.equal(signal.reason.code, "work-ended");
assert.equal((await client.kv.get(prefix + "key")).value, "guarded");

const stop = new AbortController();
const tokens = [];
await client.campaign(prefix + "leader", { signal: stop.signal }, (grant) => {
  if (tokens.push(grant.token) === 2) stop.abort();
});
assert.ok(tokens.length === 2 && tokens[0] < tokens[1]);

await client.shutdown();
console.log("done");
