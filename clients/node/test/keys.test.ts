import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import type { WatchEvent } from "../src/index.js";
import { connect, GRANTED, mock, onNode } from "./support.js";

async function nextChange(events: AsyncGenerator<WatchEvent, void>): Promise<string> {
  const { value } = await events.next();
  assert.equal(value?.type, "changes");
  return value.changes.map((change) => (change.type === "put" ? change.value : change.type)).join();
}

test("writes keep their conditions", onNode, async (t) => {
  const [{ kv }, name] = connect(t);
  const ifRevision = await kv.put(name, "a", { ifRevision: 0 });
  assert.equal((await kv.get(name))?.modRevision, ifRevision);
  await assert.rejects(kv.put(name, "", { ifRevision: 0 }), {
    status: 412,
    outcome: "not_applied",
  });
  assert.equal(await kv.delete(name, { ifRevision }), true);
  assert.equal(await kv.delete(name), false);
  assert.equal(await kv.get(name), undefined);
});

test("a value with half of a surrogate pair is refused", async (t) => {
  let requests = 0;
  const { kv } = await mock(t, (_, response) => response.end(`{"revision":${++requests}}`));
  await assert.rejects(kv.put("a", "😀".slice(0, 1)), /Give a Uint8Array/);
  assert.equal(await kv.put("a", "😀\ufffd"), 1n);
});

test("a list of several pages shows one revision", onNode, async (t) => {
  const [{ kv }, name] = connect(t);
  const key = (last: number) => Buffer.from([...Buffer.from(name), last]);
  const keys = [97, 98, 99, 252, 253, 254, 255].map(key);
  await Promise.all(keys.map((each) => kv.put(each, "x".repeat(500_000))));
  const found = [];
  for await (const { keyBytes } of kv.list(name)) {
    found.push(keyBytes);
    await kv.delete(key(255));
  }
  assert.deepEqual(found, keys);
});

test(
  "a watch after a revision shows put and expiry, and ends with its signal",
  onNode,
  async (t) => {
    const [{ kv }, name] = connect(t);
    const stop = new AbortController();
    const events = kv.watch(name, { afterRevision: await kv.put(name, "a"), signal: stop.signal });
    const large = "€".repeat(100_000);
    await kv.put(name, large, { ttlMs: 1000 });
    assert.deepEqual([await nextChange(events), await nextChange(events)], [large, "expire"]);
    setImmediate(() => stop.abort());
    await assert.rejects(events.next(), { code: "cancelled" });
  },
);

test("a watch after a revision that the cluster has not reached is reset", onNode, async (t) => {
  const [{ kv }, name] = connect(t);
  const events = kv.watch(name, { afterRevision: (await kv.put(name, "a")) + 1_000_000_000n });
  assert.equal((await events.next()).value?.type, "reset");
  assert.equal((await events.next()).value?.type, "state");
  await events.return();
});

test("a node that is behind the revision causes no reset", async (t) => {
  const { kv } = await mock(t, (request, response) => {
    response.setHeader("lockstep-revision", request.url === "/v1/auth" ? 6 : 5);
    response.end('{"event":"change","revision":7}\n');
  });
  const events = kv.watch("k", { afterRevision: 6 });
  assert.equal((await events.next()).value?.type, "changes");
  await events.return();
});

test("a registered key is written again if a restore has undone the write", async (t) => {
  const puts = new EventEmitter();
  const restored = '{"key":"k","create_revision":5,"mod_revision":5,"lease":"earlier"}';
  const client = await mock(t, ({ method }, response) => {
    if (method === "PUT") {
      puts.emit("put");
      response.end('{"revision":7}');
    } else response.end(method === "GET" ? restored : GRANTED);
  });
  const registration = await client.register("k", "address", { ttlMs: 1000 });
  await once(puts, "put");
  await registration.close();
});

test("a registered key returns after a change, and ends with the client", onNode, async (t) => {
  const [[client, name], [other]] = [connect(t), connect(t)];
  await client.register(name, "address", { ttlMs: 6000 });
  const { lease = "", modRevision } = (await other.kv.get(name)) ?? assert.fail();
  const events = other.kv.watch(name, { afterRevision: modRevision });
  for (const path of [`/v1/leases/${lease}`, `/v1/kv/${name}`]) {
    await other.request("DELETE", path);
    assert.notEqual(await nextChange(events), "address");
    assert.equal(await nextChange(events), "address");
  }
  await other.kv.put(name, "old", { lease: (await other.kv.get(name))?.lease ?? assert.fail() });
  assert.deepEqual([await nextChange(events), await nextChange(events)], ["old", "address"]);
  await client.close();
  assert.notEqual(await nextChange(events), "address");
});

test("the next id follows the reserved ones", onNode, async (t) => {
  const [client, name] = connect(t);
  assert.deepEqual(
    [await client.nextId(name, { count: 10 }), await client.nextId(name)],
    [1n, 11n],
  );
});
