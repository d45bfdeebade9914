// A program for version 0.9.0.
import assert from "node:assert/strict";
import { escapeName, Lockstep } from "lockstep-client";

const prefix = process.argv[2];
const client = new Lockstep({ owner: "program", timeoutMs: 60_000 });
const read = async (path, options) => (await client.request("GET", path, options)).json();

const mail = prefix + "mail";
assert.equal(await client.once(mail, { period: "may" }, () => {}), true);
assert.equal(await client.once(mail, { period: "may" }, assert.fail), false);
const { owner, period } = (await read("/v1/jobs/" + escapeName(mail))).last_skipped_start;
assert.deepEqual([owner, period], ["program", "may"]);

// A name may end like the verb of its route.
const lock = prefix + "a:acquire";
await client.withLock(lock, {}, async () => {
  assert.equal((await read("/v1/locks/" + escapeName(lock))).name, lock);
});

await client.shutdown();
console.log("done");
