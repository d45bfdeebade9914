import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { test, type TestContext } from "node:test";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import { SYSTEM } from "../src/settings.js";
import { connect, mockEndpoint, onNode } from "./support.js";

const RESTORED = "b".repeat(16) + "a".repeat(16);

/** Returns a node with one sequence, and a generator with blocks of 10. */
async function mockSequence(t: TestContext) {
  const node = {
    next: 1n,
    maximum: 2n ** 60n,
    cluster: "a".repeat(32),
    now: 0,
    refuses: false,
    gate: Promise.resolve(),
    counts: [] as number[],
  };
  const endpoints = await mockEndpoint(t, (request, response) => {
    const count = BigInt(/count=(\d+)/.exec(request.url ?? "")?.[1] ?? 1);
    node.counts.push(Number(count));
    void node.gate.then(() => {
      response.setHeader("lockstep-cluster", node.cluster);
      if (node.refuses) return response.writeHead(403).end('{"code":"forbidden"}');
      if (node.next + count - 1n > node.maximum)
        return response.writeHead(409).end('{"code":"ids-exhausted"}');
      node.next += count;
      return response.end(`{"first":"${node.next - count}"}`);
    });
  });
  const options = { endpoints, timeoutMs: 600_000, [SYSTEM]: { now: () => node.now } };
  const [client] = connect(t, options);
  const ids = client.idGenerator("orders", { blockSize: 10 });
  async function expect(first: bigint, last = first) {
    for (let id = first; id <= last; id++) assert.equal(await ids.next(), id);
  }
  return { node, client, ids, expect };
}

async function until(condition: () => boolean) {
  while (!condition()) await setTimeout(5);
}

test("concurrent calls share the blocks of a generator", onNode, async (t) => {
  const [client, name] = connect(t);
  const ids = client.idGenerator(name);
  const taken = await Promise.all(Array.from({ length: 3500 }, () => ids.next()));
  assert.equal(new Set(taken).size, 3500);
  assert.ok((await client.nextId(name)) <= 5001n);
});

test("the next block is fetched when half is used, and ids beyond 2^53 stay exact", async (t) => {
  const { node, expect } = await mockSequence(t);
  const first = (node.next = 2n ** 53n - 2n);
  await expect(first, first + 4n);
  await until(() => node.next === first + 20n);
  node.refuses = true;
  await expect(first + 5n, first + 19n);
});

test("the last ids below the maximum are used", async (t) => {
  const { node, ids, expect } = await mockSequence(t);
  node.maximum = 27n;
  await expect(1n, 27n);
  await assert.rejects(ids.next(), { code: "ids-exhausted" });
  node.maximum = 100n;
  await expect(28n, 50n);
});

test("a failed fetch fails only a call without an id", async (t) => {
  const { node, ids, expect } = await mockSequence(t);
  await expect(1n);
  node.refuses = true;
  for (let id = 2n; id <= 10n; id++) await expect(id).then(() => setTimeout(10));
  await assert.rejects(ids.next(), { code: "forbidden" });
  assert.ok(node.counts.length <= 3);
  node.refuses = false;
  await expect(11n);
});

test("a signal ends the wait but not the fetch", async (t) => {
  const { node, ids } = await mockSequence(t);
  let respond = (): void => undefined;
  node.gate = new Promise((resolve) => (respond = resolve));
  const [cancelled, other] = [ids.next({ signal: AbortSignal.timeout(20) }), ids.next()];
  await assert.rejects(cancelled, { code: "cancelled" });
  respond();
  assert.deepEqual([await other, node.counts], [1n, [10]]);
});

test("a silent node fails a generator at the timeout", async (t) => {
  const [client] = connect(t, { endpoints: await mockEndpoint(t, () => 0), timeoutMs: 200 });
  await assert.rejects(client.idGenerator("orders").next(), { code: "unreachable" });
});

test("close ends the wait for a block, and the use of ids in memory", async (t) => {
  const { node, client, ids, expect } = await mockSequence(t);
  await expect(1n);
  node.gate = new Promise(() => undefined);
  const waiting = assert.rejects(client.idGenerator("other").next(), { code: "closed" });
  await until(() => node.counts.length === 2);
  await Promise.all([client.close(), waiting]);
  await assert.rejects(ids.next(), { code: "closed" });
});

test("a block is dropped when the client sees a restored cluster", async (t) => {
  const { node, client, expect } = await mockSequence(t);
  await expect(1n);
  [node.cluster, node.next] = [RESTORED, 2n];
  assert.equal(await client.nextId("orders"), 2n);
  await expect(3n);
});

test("an old block is used only after its cluster has responded", async (t) => {
  const { node, ids, expect } = await mockSequence(t);
  await expect(1n);
  [node.now, node.refuses] = [30_000, true];
  await assert.rejects(ids.next(), { code: "forbidden" });
  [node.refuses, node.maximum] = [false, 10n];
  await expect(2n);
  [node.now, node.cluster, node.next, node.maximum] = [60_000, RESTORED, 500n, 1000n];
  await expect(501n);
  node.now = 70_000;
  await expect(502n);
  await until(() => node.counts.length === 7);
  assert.deepEqual(node.counts, [10, 1, 1, 1, 1, 10, 1]);
});

test("a wait for a block keeps the process alive, and a fetch ahead does not", async (t) => {
  let requests = 0;
  const endpoints = await mockEndpoint(t, (_, response) => {
    if (++requests === 1) response.end('{"first":"7"}');
  });
  const program = `const { Lockstep } = require("../src/index.js");
    new Lockstep({ timeoutMs: 3600000 }).idGenerator("a", { blockSize: 1 }).next().then(console.log)`;
  const options = { cwd: __dirname, env: { LOCKSTEP_ENDPOINTS: endpoints }, timeout: 50_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ["-e", program], options);
  assert.equal(stdout, "7n\n");
});

test("a block size outside the limits is refused", async (t) => {
  const { client } = await mockSequence(t);
  for (const blockSize of [0, 1.5, 1_000_001])
    assert.throws(() => client.idGenerator("orders", { blockSize }), RangeError);
});
