import assert from "node:assert/strict";
import { AsyncResource } from "node:async_hooks";
import { execFile } from "node:child_process";
import { test } from "node:test";
import { promisify } from "node:util";
import { SYSTEM } from "../src/settings.js";
import { connect, endpoints, mock, mockEndpoint, noWork, onNode } from "./support.js";

test("tokens, revisions and ids beyond 2^53 stay exact", async (t) => {
  const large = 2n ** 53n + 1n;
  let guard;
  const client = await mock(t, (request, response) => {
    guard ??= request.headers["if-lock"];
    const times = '"ttl_ms":900000,"expires_in_ms":900000,"renew_after_ms":300000';
    response.end(`{"lease":"l","token":${large},"revision":${large},"first":"${large}",${times}}`);
  });
  assert.equal(await client.withLock("a", (ifHeld) => client.kv.put("k", "", { ifHeld })), large);
  assert.equal(guard, `a;token=${large}`);
  assert.equal(await client.nextId("a"), large);
});

test("a body keeps its bigints, and text that looks like one", async (t) => {
  const client = await mock(t, (request, response) => request.pipe(response));
  const body = [
    -(2n ** 60n) - 1n,
    'a\\":9007199254740993',
    0.1234567890123456,
    '"'.repeat(500_000),
  ];
  assert.deepEqual((await client.request("POST", "/v1/echo", { body })).json(), body);
});

test("a success without the headers of a node fails, and the error names them", async (t) => {
  let requests = 0;
  const endpoints = await mockEndpoint(t, (_, response) => {
    requests++;
    response.removeHeader("lockstep-node");
    response.end('{"revision":7}');
  });
  const now = () => (requests > 1 ? 1_200_000 : 0);
  const options = { endpoints, timeoutMs: 600_000, [SYSTEM]: { now } };
  await assert.rejects(connect(t, options)[0].request("PUT", "/v1/kv/a"), {
    code: "bad-response",
    outcome: "unknown",
    message: /passes the headers Lockstep-\*/,
  });
});

test("the response of a replaced cluster is ignored", async (t) => {
  let revision = 0;
  const client = await mock(t, (_, response) => {
    response.setHeader("lockstep-cluster", (++revision % 2 ? "b" : "a").repeat(16).padEnd(32, "a"));
    response.end(JSON.stringify({ revision }));
  });
  assert.deepEqual([await client.kv.put("k", ""), await client.kv.put("k", "")], [1n, 3n]);
});

test("an aborted write has an unknown outcome, and the reason as its cause", async (t) => {
  const stop = new AbortController();
  const client = await mock(t, () => stop.abort("reason"));
  const put = () => client.kv.put("k", "", { signal: stop.signal });
  await assert.rejects(put, { code: "cancelled", outcome: "unknown", cause: "reason" });
  await assert.rejects(put, { code: "cancelled", outcome: "not_applied" });
});

test("misuse sends nothing", async (t) => {
  const client = await mock(t, () => assert.fail("a request has arrived"));
  await assert.rejects(client.kv.put("k", "", { ifheld: 1 } as never), /ifheld is unknown/);
  await assert.rejects(client.kv.put("k", "", { ifHeld: {} as never }), /no grant/);
  for (const empty of [{ ifHeld: undefined }, { ifHeld: [] }, { ifRevision: undefined }]) {
    await assert.rejects(client.kv.put("k", "", empty), /TypeError.*is empty/);
    await assert.rejects(client.kv.delete("k", empty), /TypeError.*is empty/);
  }
  await assert.rejects(client.kv.put("k", 5 as never), TypeError);
  await assert.rejects(client.withLock("a", {} as never), /work is missing/);
  await assert.rejects(client.withLock("a", 30 as never, noWork), /no object/);
  await assert.rejects(client.withLock("a", { waitMs: NaN }, noWork), RangeError);
  await assert.rejects(client.request("GET", "/v1/kv/a b"), /escapeName/);
  await client.close();
  await assert.rejects(client.withLock("a", noWork), { code: "closed" });
});

test("request reaches routes without keys or JSON", onNode, async (t) => {
  const [client, name] = connect(t);
  await client.kv.put(name, "plain");
  const raw = await client.request("GET", `/v1/kv/${name}`, { query: { raw: true } });
  assert.deepEqual(raw.body, Buffer.from("plain"));
  const body = { stored_answers_max: 200_000 };
  assert.equal((await client.request("post", "/v1/cluster/limits", { body })).status, 200);
});

test("a grant keeps the process alive, and an idle client does not", onNode, async (t) => {
  const program = `(async (name) => {
    const client = new (require("../src").Lockstep)();
    await client.register(name, "v");
    for await (const event of client.kv.watch(name)) break;
    await client.withLock(name, () => new Promise((done) => setTimeout(done, 200).unref()));
    setImmediate(() => console.log(process.getActiveResourcesInfo().filter((r) => /TCP|Time/.test(r))));
  })("${connect(t)[1]}")`;
  const options = { cwd: __dirname, env: { LOCKSTEP_ENDPOINTS: endpoints } };
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["-e", program], options);
  assert.equal(stdout + stderr, "[]\n");
});

test("only a nested wait names the grant, and a deadlock ends it", async (t) => {
  const client = await mock(t, ({ url, headers }, response) => {
    const detail = headers["lockstep-holding"] ?? "";
    if (headers["lockstep-on-deadlock"] === "fail") {
      response.writeHead(409).end(JSON.stringify({ code: "deadlock", detail }));
    } else if (url?.includes("inner")) {
      response.writeHead(423).end('{"code":"lock-held"}');
    } else {
      response.end('{"lease":"l","token":7,"ttl_ms":9e5,"expires_in_ms":9e5,"renew_after_ms":3e5}');
    }
  });
  const inner = () => client.withLock("inner", { failOnDeadlock: true }, noWork);
  const independent = AsyncResource.bind(inner);
  await assert.rejects(client.withLock("outer", inner), { code: "deadlock", message: "l:7" });
  await assert.rejects(client.withLock("outer", independent), { code: "deadlock", message: "" });
});

test("a caller's deadline leaves a silent node, except in a long poll", async (t) => {
  const endpoints = [
    await mockEndpoint(t, ({ url }, response) => url === "/v1/silent" || response.end("1")),
    await mockEndpoint(t, (_, response) => response.end("2")),
  ];
  const [client] = connect(t, { endpoints, timeoutMs: 600_000 });
  for (const [waitMs, node] of [
    [60_000, 1],
    [0, 2],
  ]) {
    const options = { waitMs, signal: AbortSignal.timeout(50) };
    await assert.rejects(client.request("GET", "/v1/silent", options), { code: "cancelled" });
    assert.equal((await client.request("GET", "/v1/name")).json(), node);
  }
});

test("a refusal shows the detail without the advice for HTTP", async (t) => {
  const client = await mock(t, (_, response) => {
    response.statusCode = 422;
    response.end('{"code":"not-allowed","detail":"no","http_advice":"a header"}');
  });
  await assert.rejects(client.kv.put("a", ""), { message: "no" });
});
