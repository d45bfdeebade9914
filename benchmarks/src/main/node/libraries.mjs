// Measures Lockstep's Node client, or bare HTTP calls. The first argument is the client's compiled
// index.js. The class LibraryProcess describes the other arguments, the input and the output.
import assert from "node:assert/strict";
import { once } from "node:events";
import http from "node:http";
import { createInterface } from "node:readline";

const KEY = "bench/node";
const WATCHED = "bench/watched";
const [index, name, ports] = process.argv.slice(2);
const endpoints = ports.split(",").map((port) => `http://127.0.0.1:${port}`);

async function connectLockstep() {
  const { Lockstep } = await import(index);
  const client = new Lockstep({ endpoints });
  return {
    get: async () => (await client.kv.get(KEY)).value,
    put: (value) => client.kv.put(KEY, value),
    lock: () => client.withLock("node", { waitMs: 30_000 }, async () => {}),
    async watch(first, isLast) {
      for await (const event of client.kv.watch(WATCHED, { afterRevision: BigInt(first - 1) })) {
        if (isLast(Number(event.revision))) return;
      }
    },
    close: () => client.close(),
  };
}

function connectBare() {
  const agent = new http.Agent({ keepAlive: true });
  const { hostname, port } = new URL(endpoints[0]);
  async function send(method, path, body, headers) {
    const request = http.request({ hostname, port, agent, method, path, headers });
    const [response] = await once(request.end(body), "response");
    assert.ok(response.statusCode < 300, response.statusMessage);
    return response.setEncoding("utf8");
  }
  async function call(method, path, body) {
    let text = "";
    const response = await send(method, path, body);
    await once(
      response.on("data", (piece) => (text += piece)),
      "end",
    );
    return JSON.parse(text);
  }
  return {
    get: async () => (await call("GET", `/v1/kv/${KEY}`)).value,
    put: (value) => call("PUT", `/v1/kv/${KEY}`, value),
    async lock() {
      const { token } = await call("POST", "/v1/locks/node:acquire", '{"ttl":"60s","wait":"30s"}');
      await call("POST", "/v1/locks/node:release", JSON.stringify({ token }));
    },
    async watch(first, isLast) {
      const path = `/v1/watch/${WATCHED}?from=${first}`;
      let rest = "";
      for await (const piece of await send("GET", path, "", { accept: "application/x-ndjson" })) {
        const lines = (rest + piece).split("\n");
        rest = lines.pop();
        for (const line of lines) {
          const frame = JSON.parse(line);
          if (frame.events && isLast(frame.revision)) return;
        }
      }
    },
    close: () => agent.destroy(),
  };
}

async function turn(library, end, work, sizes) {
  const value = work === "get" || work === "put" ? "x".repeat(sizes[0]) : "";
  const operations = {
    get: async () => assert.equal(await library.get(), value),
    put: () => library.put(value),
    lock: library.lock,
    async watch() {
      const [first, count] = sizes;
      let next = first;
      await library.watch(first, (revision) => {
        assert.equal(revision, next++);
        return next === first + count;
      });
      assert.equal(next - first, count);
    },
  };
  if (work === "get") await operations.put();
  const latencies = [];
  for (let begin; (begin = performance.now()) < end;) {
    await operations[work]();
    latencies.push(Math.round((performance.now() - begin) * 1000));
  }
  if (work === "put") await operations.get();
  return latencies;
}

const library = name === "node" ? await connectLockstep() : connectBare();
for await (const line of createInterface({ input: process.stdin })) {
  const [seconds, work, ...sizes] = line.split(" ");
  const end = performance.now() + seconds * 1000;
  console.log((await turn(library, end, work, sizes.map(Number))).join(" "));
}
await library.close();
