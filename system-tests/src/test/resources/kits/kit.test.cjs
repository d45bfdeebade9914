// KitsIT runs these tests while REAL names a second node.
const assert = require("node:assert/strict");
const { execFile } = require("node:child_process");
const { randomUUID } = require("node:crypto");
const { once } = require("node:events");
const { createServer } = require("node:http");
const { test } = require("node:test");
const { promisify } = require("node:util");

const { REAL, LOCKSTEP_HOME, TOP } = process.env;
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

const START = `require("${TOP}/clients/node/target/src/testing.js").startNode()`;

test("the kit refuses a variable of the shell or of a module", async (t) => {
  const refusal = /env -u LOCKSTEP_ENDPOINTS/;
  const env = { ...process.env, LOCKSTEP_ENDPOINTS: REAL };
  await assert.rejects(run(process.execPath, ["-e", START], { env }), { stderr: refusal });
  t.after(() => delete process.env.LOCKSTEP_ENDPOINTS);
  process.env.LOCKSTEP_ENDPOINTS = REAL;
  await assert.rejects(startNode(), refusal);
});

test("the variable names the node until it closes", async () => {
  const node = await startNode();
  await assertReaches(new Lockstep({ endpoints: process.env.LOCKSTEP_ENDPOINTS }), node.endpoint);
  await run(`${LOCKSTEP_HOME}/bin/lockstep`, ["kv", "put", "child", "1"]);
  // Vitest starts its workers like this, after globalSetup.
  const client = `new (require("${TOP}/clients/node/target/src/index.js").Lockstep)()`;
  await run(process.execPath, ["-e", `${client}.kv.put("worker", "1")`]);
  await run(process.execPath, ["-e", `${START}.then((own) => own.close())`]);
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
  assert.equal(process.env.LOCKSTEP_ENDPOINTS, undefined);
  assert.equal(process.env.LOCKSTEP_AUTH_TOKEN, "secret");
});

test("an earlier client moves to the node, and a value of the test stays", async (t) => {
  t.after(() => delete process.env.LOCKSTEP_ENDPOINTS);
  const earlier = new Lockstep();
  const node = await startNode();
  t.after(node.close);
  await assertReaches(earlier, node.endpoint);
  process.env.LOCKSTEP_ENDPOINTS = REAL;
  await assertReaches(new Lockstep({ token: "" }), REAL);
  await node.close();
  assert.equal(process.env.LOCKSTEP_ENDPOINTS, REAL);
});
