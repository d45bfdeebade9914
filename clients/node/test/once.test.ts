import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import type { Grant } from "../src/index.js";
import { connect, GRANTED, mockEndpoint, noWork, onNode } from "./support.js";

test("a waiting replica takes over only after a failure", onNode, async (t) => {
  const [client, name] = connect(t, { owner: "me, ü" });
  const replica = (waitMs: number) => client.once(name, { period: "p", waitMs }, noWork);
  let waiting: unknown;
  const failing = client.once(name, { period: "p" }, async (claim) => {
    waiting = replica(600_000);
    await client.kv.put(name, claim.period, { ifHeld: claim });
    assert.equal(await replica(0), false);
    await assert.rejects(replica(200), { code: "period-running" });
    throw new RangeError("secret");
  });
  await assert.rejects(failing, RangeError);
  assert.deepEqual([await waiting, await replica(600_000)], [true, false]);

  const { runs } = (await client.request("GET", `/v1/jobs/${name}`)).json() as {
    runs: Record<string, unknown>[];
  };
  assert.deepEqual(
    runs.map((run) => [run.owner, run.result, run.result_detail, run.refused].join("/")),
    ["me, ü/success//0", "me, ü/failure/RangeError/1"],
  );
});

test("a later period is busy while an earlier run goes on", onNode, async (t) => {
  const [client, name] = connect(t);
  const hasRun = await client.once(name, { everyMs: 1000 }, async ({ period }) => {
    assert.match(period, /:\d\dZ$/);
    // Another length gives another period at once.
    assert.equal(await client.once(name, { everyMs: 1001 }, noWork), false);
    assert.equal(await client.once(name, { everyMs: 1000, period: "p" }, noWork), true);
  });
  assert.equal(hasRun, true);
});

test("maxHoldMs stops the work, is logged, and leaves the period open", onNode, async (t) => {
  const log: string[] = [];
  const [client, name] = connect(t, { onWarning: (line) => log.push(line) });
  const everyMs = 86_400_000;
  const run = client.once(name, { everyMs, maxHoldMs: 50 }, ({ signal }) => once(signal, "abort"));
  await assert.rejects(run, { code: "grant-in-doubt" });
  assert.match(log.join(), /in doubt: it has reached its maxHoldMs/);
  assert.ok(
    await client.once(name, { everyMs }, ({ period }) => assert.match(period, /T00:00:00Z$/)),
  );
});

test("several locks are held together, and guard a transaction", onNode, async (t) => {
  const [client, name] = connect(t);
  const body = { then: [{ put: name, value: "1" }] };
  const txn = (ifHeld: Grant) => client.request("POST", "/v1/txn", { body, ifHeld });
  const both = [`${name}b`, `${name}a`, `${name}b`];
  const ended = await client.withLocks(both, async (grant) => {
    await assert.rejects(client.withLock(`${name}b`, { waitMs: 0 }, noWork), { code: "lock-held" });
    await assert.rejects(client.withLocks(both, { waitMs: 1000 }, noWork), { code: "lock-held" });
    return txn(grant).then(() => grant);
  });
  await assert.rejects(txn(ended), { code: "stale-token" });
  await client.withLocks(both, noWork);
});

test("a campaign outlasts failed terms, but not a wrong option", onNode, async (t) => {
  const [client, name] = connect(t, { onWarning: noWork });
  await assert.rejects(client.campaign(name, { ttlMs: 1 }, noWork), RangeError);
  let terms = 0;
  await client.campaign(name, {}, async () => {
    if (++terms === 3) await client.close();
    throw new Error("own");
  });
  assert.equal(terms, 3);
});

test("a change of the node is logged once", async (t) => {
  const log: string[] = [];
  const first = await mockEndpoint(t, ({ url }, response) => {
    if (url?.endsWith(":release")) response.destroy();
    else response.end(GRANTED);
  });
  const second = await mockEndpoint(t, (_, response) => response.end(GRANTED));
  const [client] = connect(t, { endpoints: [first, second], onWarning: (line) => log.push(line) });
  await client.withLock("a", noWork);
  await client.withLock("a", noWork);
  assert.deepEqual(
    log.map((line) => line.includes(second)),
    [true],
  );
});
