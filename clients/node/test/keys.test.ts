import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Lockstep, WatchEvent } from "../src/index.js";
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

function changeFrame(revision: number): string {
  const events = [
    { type: "put", key: "k", value: `${revision}`, create_revision: 1, mod_revision: 1 },
  ];
  return `${JSON.stringify({ event: "change", revision, events })}\n`;
}

test("a watch resumes after the last change before a frame that ends its stream", async (t) => {
  for (const ending of ['{"event":"goodbye","retry_ms":1}\n', "<html>\n"]) {
    const starts: (string | null)[] = [];
    const { kv } = await mock(t, (request, response) => {
      starts.push(new URLSearchParams(request.url?.split("?")[1]).get("from"));
      if (starts.length > 1) response.end(changeFrame(3));
      else {
        response.write(changeFrame(1) + changeFrame(2) + ending + changeFrame(8) + "\n");
        response.end(changeFrame(9).padStart(200_000));
      }
    });
    const events = kv.watch("k", { afterRevision: 0 });
    for (const value of ["1", "2", "3"]) assert.equal(await nextChange(events), value);
    assert.deepEqual(starts, ["1", "3"]);
    await events.return();
  }
});

test("a stopped watch yields none of the changes that have already arrived", async (t) => {
  for (const code of ["cancelled", "closed"]) {
    const client = await mock(t, (_, response) => response.end(changeFrame(1) + changeFrame(2)));
    const stop = new AbortController();
    const events = client.kv.watch("k", { afterRevision: 0, signal: stop.signal });
    assert.equal(await nextChange(events), "1");
    if (code === "closed") await client.close();
    else stop.abort();
    await assert.rejects(events.next(), { code });
  }
});

test("a read is repeated if its response breaks off, or is foreign and endless", async (t) => {
  let requests = 0;
  const { kv } = await mock(t, (request, response) => {
    if (++requests === 1) response.write('{"key":', () => request.socket.destroy());
    else if (requests === 2) {
      const block = Buffer.alloc(1 << 20);
      response.writeHead(404).on("drain", () => response.write(block));
      response.write(block);
    } else response.end('{"key":"k","value":"v","create_revision":1,"mod_revision":1}');
  });
  assert.deepEqual([(await kv.get("k"))?.value, requests], ["v", 3]);
});

test("closing the client ends a read that has no signal", async (t) => {
  const client: Lockstep = await mock(t, () => void client.close());
  await assert.rejects(client.kv.get("k"), { code: "closed" });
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

test("a registration without the permission to read writes nothing", async (t) => {
  const methods: (string | undefined)[] = [];
  const client = await mock(t, ({ method }, response) => {
    methods.push(method);
    response.writeHead(403, { "content-type": "application/problem+json" });
    response.end('{"code":"forbidden","outcome":"not_applied"}');
  });
  await assert.rejects(client.register("k", "address"), { code: "forbidden" });
  assert.deepEqual(methods, ["GET"]);
});

test("a registration warns if another client has taken its key", onNode, async (t) => {
  const warnings = new EventEmitter();
  const [client, name] = connect(t, { onWarning: (text) => warnings.emit("warning", text) });
  await client.register(name, "first", { ttlMs: 3000 });
  const warned = once(warnings, "warning");
  await client.kv.put(name, "second");
  assert.match(String(await warned), /Another client has written/);
});

test("a certificate in UTF-16 is named", async (t) => {
  const certificates = await mkdtemp(join(tmpdir(), "lockstep"));
  t.after(() => rm(certificates, { recursive: true }));
  await writeFile(join(certificates, "ca.crt"), "-----BEGIN CERTIFICATE-----", "utf16le");
  assert.throws(() => connect(t, { certificates }), /ca\.crt must be PEM in UTF-8/);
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
