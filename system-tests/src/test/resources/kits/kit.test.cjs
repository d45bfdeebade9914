// KitsIT runs these tests while LOCKSTEP_ENDPOINTS names a second node.
const assert = require("node:assert/strict");
const { execFile } = require("node:child_process");
const { randomUUID } = require("node:crypto");
const { once } = require("node:events");
const { createServer } = require("node:http");
const { test } = require("node:test");
const { setTimeout: sleep } = require("node:timers/promises");
const { promisify } = require("node:util");

const { LOCKSTEP_ENDPOINTS: REAL, LOCKSTEP_HOME, TOP } = process.env;
process.env.LOCKSTEP_AUTH_TOKEN = "secret"; // Before the import, it counts as the shell's.
const { Lockstep } = require(`${TOP}/clients/node/target/src/index.js`);
const { startNode } = require(`${TOP}/clients/node/target/src/testing.js`);

const run = promisify(execFile);
const clientOf = (endpoints) => new Lockstep({ endpoints, token: "" });

async function assertReaches(client, endpoint) {
  const key = randomUUID();
  await client.kv.put(key, "1");
  assert.ok(await clientOf(endpoint).kv.get(key));
}

async function until(condition) {
  while (!(await condition())) await sleep(20);
}

test("the variable names the node until it closes", async () => {
  const node = await startNode();
  await assertReaches(new Lockstep({ endpoints: process.env.LOCKSTEP_ENDPOINTS }), node.endpoint);
  await run(`${LOCKSTEP_HOME}/bin/lockstep`, ["kv", "put", "child", "1"]);
  // Vitest starts its workers like this, after globalSetup.
  const client = `new (require("${TOP}/clients/node/target/src/index.js").Lockstep)()`;
  await run(process.execPath, ["-e", `${client}.kv.put("worker", "1")`]);
  for (const key of ["child", "worker"]) assert.ok(await clientOf(node.endpoint).kv.get(key));

  let authorization;
  const mock = createServer((request, response) => {
    ({ authorization } = request.headers);
    response.writeHead(200, { "lockstep-node": "mock", connection: "close" }).end("{}");
  });
  await once(mock.listen(0, "127.0.0.1").unref(), "listening");
  await new Lockstep({ endpoints: `127.0.0.1:${mock.address().port}` }).request("GET", "/v1/any");
  assert.equal(authorization, "Bearer secret");
  assert.equal(process.env.LOCKSTEP_AUTH_TOKEN, undefined);

  await node.close();
  assert.equal(process.env.LOCKSTEP_ENDPOINTS, REAL);
  assert.equal(process.env.LOCKSTEP_AUTH_TOKEN, "secret");
});

test("a value of the test stays, but a copy of the shell's does not count", async (t) => {
  t.after(() => (process.env.LOCKSTEP_ENDPOINTS = REAL));
  const node = await startNode();
  t.after(node.close);
  process.env.LOCKSTEP_ENDPOINTS = REAL;
  await assertReaches(new Lockstep(), node.endpoint);
  process.env.LOCKSTEP_ENDPOINTS = `${REAL}/`;
  await assertReaches(new Lockstep(), node.endpoint);
  const alias = REAL.replace("127.0.0.1", "localhost");
  process.env.LOCKSTEP_ENDPOINTS = alias;
  await assertReaches(new Lockstep({ token: "" }), REAL);
  await node.close();
  assert.equal(process.env.LOCKSTEP_ENDPOINTS, alias);
});

test("a holder and a waiter of the real cluster stay there until they are idle", async (t) => {
  const [holder, waiter, observer] = [clientOf(), clientOf(), clientOf(REAL)];
  let grant, release;
  const released = new Promise((resolve) => (release = resolve));
  t.after(() => release());
  const holding = holder.withLock("run", { ttlMs: 30_000 }, (given) => ((grant = given), released));
  await until(() => grant);
  const waiting = waiter.withLock("run", { ttlMs: 600_000 }, ({ token }) => token);
  await until(async () => (await observer.request("GET", "/v1/locks/run")).json().queue_length);

  const node = await startNode();
  t.after(node.close);
  for (const client of [holder, waiter]) {
    await assert.rejects(client.kv.put("key", "1"), { code: "not-the-test-node" });
    await assert.rejects(client.withLock("other", assert.fail), { code: "not-the-test-node" });
  }
  let last = grant.remainingMs;
  await until(() => {
    grant.check();
    return last < (last = grant.remainingMs); // Only a renewal raises it.
  });
  release();
  await holding;
  assert.ok((await waiting) > grant.token);
  await assertReaches(holder, node.endpoint);
});
