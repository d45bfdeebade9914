// A program for version 0.6.0.
import assert from "node:assert/strict";
import { escapeName, Lockstep, LockstepError } from "lockstep-client";

const prefix = process.argv[2];
const name = prefix + "job";
const client = new Lockstep({ owner: "program", timeoutMs: 60_000 });
const code = (wanted) => (error) => error instanceof LockstepError && error.code === wanted;
const token = (grant) => grant.token;

const revision = await client.withLock(name, { ttlMs: 60_000 }, async (grant) => {
  await assert.rejects(client.withLock(name, { waitMs: 0 }, token), code("lock-held"));
  await assert.rejects(client.withLock(name, { failOnDeadlock: true }, token), code("deadlock"));
  grant.check();
  return client.kv.put(prefix + "a", "first", { ifHeld: grant, signal: grant.signal });
});
assert.equal(typeof (await client.withPermit(name, { limit: 3, permits: 2 }, token)), "bigint");
await client.withLeadership(name, { value: "here" }, async (grant) => {
  const leader = await client.leader(name);
  assert.deepEqual([leader.owner, leader.value, leader.token], ["program", "here", grant.token]);
});

const old = await client.kv.get(prefix + "a");
assert.deepEqual([old.value, old.modRevision], ["first", revision]);
const unchanged = { ifRevision: revision };
await client.kv.put(old.key, "second", unchanged);
await assert.rejects(client.kv.delete(old.key, unchanged), code("revision-mismatch"));

const values = [];
for await (const event of client.kv.watch(prefix, { prefix: true, afterRevision: revision })) {
  values.push(event.changes[0].value);
  break;
}
const registration = await client.register(prefix + "b", "alive");
for await (const item of client.kv.list(prefix)) values.push(item.value);
assert.deepEqual(values, ["second", "second", "alive"]);
await registration.close();
assert.equal(await client.kv.get(prefix + "b"), undefined);

const first = await client.nextId(prefix + "ids", { count: 10 });
assert.equal(await client.nextId(prefix + "ids"), first + 10n);
assert.equal((await client.request("GET", "/v1/kv/" + escapeName(old.key))).json().value, "second");
await client.close();
console.log("done");
