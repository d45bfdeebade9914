import assert from "node:assert/strict";
import { test } from "node:test";
import type { Grant, Lockstep, LockstepError } from "../src/index.js";
import { connect, GRANTED, mock, noWork, onNode } from "./support.js";

function forceRelease(client: Lockstep, name: string): Promise<unknown> {
  return client.request("DELETE", `/v1/locks/${name}?force=true&reason=test`);
}

test("the guard of each kind holds only until the end of its block", onNode, async (t) => {
  const [client, name] = connect(t);
  for (const acquire of [
    () => client.acquireLock(name),
    () => client.acquireLock(name, { shared: true }),
    () => client.acquireLocks([name, `${name}/2`]),
    () => client.acquirePermit(name, { limit: 3, permits: 2 }),
    () => client.acquireLeadership(name, { value: "here" }),
  ]) {
    let ended: Grant;
    {
      await using grant = await acquire();
      await client.kv.put(name, "", { ifHeld: grant });
      ended = grant;
    }
    assert.equal((ended.signal.reason as LockstepError).code, "work-ended");
    await assert.rejects(client.kv.delete(name, { ifHeld: ended }), { code: "stale-token" });
  }
});

test("an exception of the block passes unchanged, and releases the lock", onNode, async (t) => {
  const [client, name] = connect(t);
  const own = new Error("own");
  await assert.rejects(
    async () => {
      await using grant = await client.acquireLock(name);
      grant.check();
      throw own;
    },
    (error) => error === own,
  );
  assert.equal(await client.withLock(name, { waitMs: 0 }, noWork), "done");
});

test("a second disposal leaves the next holder alone", onNode, async (t) => {
  const [client, name] = connect(t);
  const first = await client.acquireLock(name);
  const disposal = first[Symbol.asyncDispose]();
  await first[Symbol.asyncDispose]();
  await using next = await client.acquireLock(name, { waitMs: 0 });
  await disposal;
  await first[Symbol.asyncDispose]();
  await client.kv.put(name, "", { ifHeld: next });
  await assert.rejects(client.acquireLock(name, { waitMs: 0 }), { code: "lock-held" });
});

test("only the first disposal after a loss rejects", onNode, async (t) => {
  const [client, name] = connect(t);
  const grant = await client.acquireLock(name);
  await forceRelease(client, name);
  await assert.rejects(grant[Symbol.asyncDispose](), { code: "grant-lost", afterWork: true });
  await grant[Symbol.asyncDispose]();
});

test("a loss and an exception of the block both reach the caller", onNode, async (t) => {
  const [client, name] = connect(t);
  const own = new Error("own");
  await assert.rejects(
    async () => {
      await using grant = await client.acquireLock(name);
      grant.check();
      await forceRelease(client, name);
      throw own;
    },
    (error: SuppressedError) =>
      error.suppressed === own && (error.error as LockstepError).code === "grant-lost",
  );
});

test("a disposed client aborts its grant, but keeps it until its disposal", onNode, async (t) => {
  const [[other, name], [client]] = [connect(t), connect(t)];
  const take = () => other.withLock(name, { waitMs: 0 }, noWork);
  const grant = await (async () => {
    await using inner = client;
    return await inner.acquireLock(name);
  })();
  await client[Symbol.asyncDispose]();
  assert.equal((grant.signal.reason as LockstepError).code, "closed");
  await assert.rejects(client.acquireLock(name), { code: "closed" });
  await assert.rejects(take, { code: "lock-held" });
  await grant[Symbol.asyncDispose]();
  await take();
});

test("a disposal reports no result, so a lock for a job is refused", async (t) => {
  const results: unknown[] = [];
  const client = await mock(t, (request, response) => {
    if (request.url?.endsWith(":release")) results.push(request.headers["lockstep-result"]);
    response.end(GRANTED);
  });
  await client.withLock("a", noWork);
  await (await client.acquireLock("a"))[Symbol.asyncDispose]();
  assert.deepEqual(results, ["success", undefined]);
  await assert.rejects(client.acquireLock("a", { job: true } as object), /job is unknown/);
});
