import assert from "node:assert/strict";
import { json } from "node:stream/consumers";
import { test } from "node:test";
import type { Claim, Grant, Lockstep, OnceOptions } from "../src/index.js";
import { connect, GRANTED, mock, noWork, onNode } from "./support.js";

const yearly = { cron: "0 0 1 1 *", zone: "Asia/Kolkata" };
const NEW_YEAR = /-12-31T18:30:00/;
const DUE = "2027-01-01T00:00:00+05:30";
const dueOf = ({ due }: Grant) => due?.toISOString() ?? "";

async function read(client: Lockstep, path: string) {
  return (await client.request("GET", path)).json() as Record<string, unknown>;
}

test("a claim has the period of the cluster, and can catch up", onNode, async (t) => {
  const [client, name] = connect(t);
  const claims: Claim[] = [];
  const run = (options: OnceOptions) =>
    client.once(name, { ...yearly, ...options }, (claim) => claims.push(claim));
  assert.deepEqual([await run({ graceMs: 60_000 }), await run({ graceMs: 60_000 })], [true, false]);
  const { schedule } = await read(client, `/v1/jobs/${name}`);
  assert.deepEqual(schedule, { ...yearly, grace_ms: 60_000 });

  const year = claims[0]?.due?.getUTCFullYear() ?? 0;
  assert.equal(await run({ due: `${year}-01-01T00:00` }), true);
  assert.equal(await run({ due: claims[1]?.due }), false);
  await assert.rejects(run({ due: new Date(`${year + 2}-12-31T18:30Z`) }), { code: "not-allowed" });
  const periods = [`${year}-12-31T18:30:00Z`, `${year - 1}-12-31T18:30:00Z`];
  assert.deepEqual(
    claims.map(({ period, due }) => [period, due]),
    periods.map((period) => [period, new Date(period)]),
  );
});

test("a waiting claim stays with its due time", async (t) => {
  const sent: unknown[] = [];
  const client = await mock(t, (request, response) => {
    void json(request).then((body) => {
      const code = sent.push(body) === 1 ? "period-running" : "period-done";
      response.writeHead(409).end(JSON.stringify({ code, outcome: "not_applied", due: DUE }));
    });
  });
  assert.equal(await client.once("a", { ...yearly, waitMs: 600_000 }, noWork), false);
  const first = { ...yearly, ttl: "15000ms" };
  assert.deepEqual(sent, [first, { ...first, due: DUE }]);
});

test("a lock has its due time, also after a wait", onNode, async (t) => {
  const [client, name] = connect(t);
  let waiting = Promise.resolve("");
  await client.withLock(name, yearly, async (grant) => {
    assert.match(dueOf(grant), NEW_YEAR);
    waiting = client.withLock(name, yearly, dueOf);
    for (let queue: unknown[] = []; queue.length === 0;)
      queue = (await read(client, `/v1/locks/${name}`)).queue as unknown[];
  });
  assert.match(await waiting, NEW_YEAR);
  assert.equal(await client.withLock(name, dueOf), "");
});

test("a lock has its due time, also if a ticket brings the grant late", async (t) => {
  const jobs: unknown[] = [];
  const client = await mock(t, ({ url = "", headers }, response) => {
    if (url.includes(":acquire")) {
      const count = jobs.push(headers["lockstep-job"]);
      if (count === 1) response.writeHead(423).end('{"code":"lock-held","outcome":"not_applied"}');
      else if (count === 2) response.writeHead(202).end('{"ticket":"t"}');
      else response.end(GRANTED.replace("{", `{"due":"${DUE}",`));
    } else if (url === "/v1/leases") {
      response.end(GRANTED.replace('"expires_in_ms":9e4', '"expires_in_ms":2e4'));
    } else response.end(GRANTED);
  });
  assert.match(await client.withLock("a", { ...yearly, job: true }, dueOf), NEW_YEAR);
  assert.deepEqual(jobs, ["true", "true", "true"]);
});

test("a named period states an interval", onNode, async (t) => {
  const [client, name] = connect(t);
  await client.once(name, { period: "May", everyMs: 3_600_000 }, ({ period, due }) =>
    assert.deepEqual([period, due], ["May", undefined]),
  );
  assert.equal((await read(client, `/v1/jobs/${name}`)).every_ms, 3_600_000);
});

test("a wrong schedule is refused without a request", async (t) => {
  const client = await mock(t, (_, response) => response.writeHead(400).end('{"code":"sent"}'));
  const wrong: [object, RegExp][] = [
    [{ cron: "@daily" }, /needs a zone/],
    [{ zone: "UTC" }, /zone needs a schedule/],
    [{ graceMs: 1000 }, /graceMs needs a schedule/],
    [{ due: DUE }, /due needs a schedule/],
    [{ ...yearly, cron: null }, /cron is null/],
    [{ ...yearly, graceMs: 60 }, /graceMs is 60/],
    [{ ...yearly, due: new Date(NaN) }, /no valid Date/],
    [{ ...yearly, due: 0 }, /no valid Date/],
  ];
  for (const [options, message] of wrong) {
    await assert.rejects(client.once("a", options, noWork), message);
    await assert.rejects(client.withLock("a", options, noWork), message);
  }
  await assert.rejects(client.withLock("a", { ...yearly, job: 1000 }, noWork), /job or cron/);
  await assert.rejects(client.withLocks(["a", "b"], yearly as object, noWork), /cron is unknown/);
  await assert.rejects(client.once("a", { ...yearly, everyMs: 1000 }, noWork), /neither/);
  await assert.rejects(client.once("a", { ...yearly, period: "p" }, noWork), /neither/);
  await assert.rejects(client.once("a", { period: "p", everyMs: 0 }, noWork), RangeError);
  await assert.rejects(client.once("a", {}, noWork), /period is missing/);
});
