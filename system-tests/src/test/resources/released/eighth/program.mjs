// A program for version 0.8.0.
import assert from "node:assert/strict";
import { escapeName, Lockstep } from "lockstep-client";

const prefix = process.argv[2];
const client = new Lockstep({ owner: "program", timeoutMs: 60_000 });
const job = async (name) => (await client.request("GET", "/v1/jobs/" + escapeName(name))).json();
const yearly = { cron: "0 3 1 1 *", zone: "Europe/Berlin", graceMs: 3_600_000 };
const due = new Date("2020-01-01T02:00:00Z");

const report = prefix + "report";
const checkDue = (claim) => assert.equal(new Date(claim.due).getTime(), due.getTime());
assert.equal(await client.once(report, { ...yearly, due }, checkDue), true);
assert.equal(await client.once(report, { ...yearly, due }, assert.fail), false);
assert.equal((await job(report)).schedule.grace_ms, 3_600_000);

assert.ok(await client.withLock(prefix + "lock", yearly, (grant) => grant.due));
assert.equal((await job(prefix + "lock")).state, "ok");

await client.shutdown();
console.log("done");
