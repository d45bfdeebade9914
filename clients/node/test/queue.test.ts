import assert from "node:assert/strict";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { test, type TestContext } from "node:test";
import { send } from "../src/call.js";
import { readSettings } from "../src/settings.js";
import { CALLS_MAX, Transport } from "../src/transport.js";
import { mockEndpoint } from "./support.js";

/** Returns a client of two nodes. The first holds its responses to /v1/slow back. */
async function withSlowNode(t: TestContext) {
  const held: ServerResponse[] = [];
  const arrivals = new EventTarget();
  const connections = new Set();
  const endpoints = [
    await mockEndpoint(t, ({ url, socket }, response) => {
      connections.add(socket);
      if (url === "/v1/slow") held.push(response);
      else response.end('"first"');
      arrivals.dispatchEvent(new Event("request"));
    }),
    await mockEndpoint(t, (_, response) => response.end('"second"')),
  ];
  const credentials = { certificates: "", token: "", tokenFile: "" };
  const transport = new Transport(readSettings({ endpoints, timeoutMs: 600_000, ...credentials }));
  t.after(() => {
    transport.close();
    for (const response of held) response.end();
  });
  const call = async (path: string, options = {}) =>
    (await send(transport, { method: "GET", path, ...options })).json();
  const arrived = async (count: number) => {
    while (held.length < count) await once(arrivals, "request");
  };
  const fill = async (options = {}) => {
    const count = held.length + CALLS_MAX;
    const calls = Array.from({ length: CALLS_MAX }, () => call("/v1/slow", options));
    const results = Promise.allSettled(calls);
    await arrived(count);
    return { results };
  };
  const respond = () => held.splice(0).forEach((response) => response.end('"first"'));
  return { transport, held, connections, call, arrived, fill, respond };
}

test("many calls share 64 connections", async (t) => {
  const { connections, call } = await withSlowNode(t);
  await Promise.all(Array.from({ length: 500 }, () => call("/v1/any")));
  assert.equal(connections.size, CALLS_MAX);
});

test("renewals and waits pass full queues, and close ends the queue", async (t) => {
  const { transport, call, fill } = await withSlowNode(t);
  await fill();
  await fill({ purpose: "upkeep" });
  const queued = call("/v1/any");
  assert.equal(await call("/v1/any", { purpose: "upkeep", renewal: "regular" }), "first");
  assert.equal(await call("/v1/any", { waitMs: 1000 }), "first");
  transport.close();
  await assert.rejects(queued, { code: "closed", outcome: "not_applied" });
});

test("a timeout in the queue names the queue, and keeps the node", async (t) => {
  const { call, fill, respond } = await withSlowNode(t);
  await fill();
  await assert.rejects(call("/v1/any", { method: "PUT", limitMs: 1 }), {
    code: "unreachable",
    outcome: "not_applied",
    temporary: true,
    message: /in the client's queue/,
  });
  await assert.rejects(call("/v1/any", { method: "PUT", signal: AbortSignal.timeout(1) }), {
    code: "cancelled",
    outcome: "not_applied",
  });
  respond();
  assert.equal(await call("/v1/any"), "first");
});

test("a caller's deadline after the queue leaves only a node that served nothing", async (t) => {
  for (const hasServed of [true, false]) {
    const { held, call, arrived, fill, respond } = await withSlowNode(t);
    const [earlier, deadline] = [new AbortController(), new AbortController()];
    await fill({ signal: earlier.signal });
    const queued = call("/v1/slow", { signal: deadline.signal });
    if (hasServed) respond();
    else earlier.abort();
    await arrived(held.length + 1);
    deadline.abort(new DOMException("late", "TimeoutError"));
    await assert.rejects(queued, { code: "cancelled" });
    assert.equal(await call("/v1/any"), hasServed ? "first" : "second");
  }
});

test("a queued call follows the failover of the calls before it", async (t) => {
  const { held, call, fill } = await withSlowNode(t);
  await fill();
  const queued = call("/v1/any");
  for (const response of held) response.destroy();
  assert.equal(await queued, "second");
});
