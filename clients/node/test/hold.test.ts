import assert from "node:assert/strict";
import { getEventListeners, once } from "node:events";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { defer, lastValueFrom, of, Subject } from "rxjs";
import type { Grant, Lockstep, LockstepError, Work } from "../src/index.js";
import { connect, GRANTED, mock, mockEndpoint, noWork, onNode } from "./support.js";

test("an exception passes unchanged, and releases the lock", onNode, async (t) => {
  const [client, name] = connect(t);
  const own = new Error("own");
  await assert.rejects(
    client.withLock(name, () => Promise.reject(own)),
    (error) => error === own,
  );
  await assert.rejects(
    client.withLock(name, () => client.kv.list(name)),
    /generator/,
  );
  assert.equal(await client.withLock(name, { waitMs: 0 }, noWork), "done");
});

test("the guard of each kind holds only inside its function", onNode, async (t) => {
  const [client, prefix] = connect(t);
  const name = `${prefix}/../ü, ;:'`;
  const work = (ifHeld: Grant) => client.kv.put(name, "", { ifHeld }).then(() => ifHeld);
  for (const grant of [
    await client.withLock(name, work),
    await client.withLock(name, { shared: true }, work),
    await client.withPermit(name, { limit: 3, permits: 2 }, work),
    await client.withLeadership(name, work),
  ]) {
    assert.throws(grant.check, { code: "grant-lost" });
    assert.equal((grant.signal.reason as LockstepError).code, "work-ended");
    await assert.rejects(client.kv.delete(name, { ifHeld: grant }), { code: "stale-token" });
  }
});

test("a shared lock admits only shared holders", onNode, async (t) => {
  const [client, name] = connect(t);
  await client.withLock(name, { shared: true }, async () => {
    await assert.rejects(client.withLock(name, { waitMs: 0 }, noWork), { code: "lock-held" });
    await client.withLock(name, { shared: true, waitMs: 0 }, noWork);
  });
});

test("check sees a loss while the event loop is blocked, and the call fails", onNode, async (t) => {
  const [client, name] = connect(t);
  const holding = client.withLock(name, { ttlMs: 2000 }, (grant) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, grant.remainingMs + 10);
    assert.equal(grant.signal.aborted, false);
    assert.throws(grant.check, { code: "grant-lost" });
    assert.equal(grant.signal.aborted, true);
  });
  await assert.rejects(holding, { code: "grant-lost" });
});

test("a forced release fails the call, although the work succeeds", onNode, async (t) => {
  const [client, name] = connect(t);
  for (const writes of [false, true]) {
    const holding = client.withLock(name, { ttlMs: 3_600_000 }, async (grant) => {
      await client.request("DELETE", `/v1/locks/${name}?force=true&reason=test`);
      if (writes) await assert.rejects(client.kv.put(name, "", { ifHeld: grant }));
      assert.equal(grant.signal.aborted, writes);
    });
    await assert.rejects(holding, { code: "grant-lost" });
  }
});

test("close stops the work, and releases after it", onNode, async (t) => {
  const [[client, name], [other]] = [connect(t), connect(t)];
  const take = () => other.withLock(name, { waitMs: 0 }, noWork);
  const holding = client.withLock(name, async ({ signal }) => {
    await client.close();
    await assert.rejects(take, { code: "lock-held" });
    await setTimeout(60_000, undefined, { signal });
  });
  await assert.rejects(holding, { code: "closed" });
  await take();
});

test("more callers than one line all get the lock alone, with one listener", onNode, async (t) => {
  const [client, name] = connect(t);
  const { signal } = new AbortController();
  const count = async () => Number((await client.kv.get(name))?.value ?? 0);
  const work = async () => client.kv.put(name, String((await count()) + 1));
  const calls = Array.from({ length: 48 }, () => client.withLock(name, { signal }, work));
  assert.equal(getEventListeners(signal, "abort").length, 1);
  await Promise.all(calls);
  assert.equal(await count(), 48);
  assert.equal(getEventListeners(signal, "abort").length, 0);
});

test("an observer sees each term", onNode, async (t) => {
  const [client, name] = connect(t, { owner: "me" });
  const leaders = client.watchLeader(name);
  assert.deepEqual(await leaders.next(), { value: undefined, done: false });
  await client.withLeadership(name, { value: "address" }, async ({ token }) => {
    const leader = { owner: "me", value: "address", token };
    assert.deepEqual([(await leaders.next()).value, await client.leader(name)], [leader, leader]);
  });
  assert.deepEqual(await leaders.next(), { value: undefined, done: false });
  assert.equal(await client.leader(name), undefined);
});

test("the cluster ends a wait for the caller's own lock", onNode, async (t) => {
  const [client, name] = connect(t);
  const inner = () => client.withLock(name, { failOnDeadlock: true, waitMs: 60_000 }, noWork);
  await assert.rejects(client.withLock(name, inner), { code: "deadlock" });
});

test("only a loss outranks an exception, and has it as its cause", async (t) => {
  const cause = new Error("own");
  for (const code of ["grant-lost", "forbidden"]) {
    const client = await mock(t, ({ url }, response) => {
      if (url?.endsWith(":release")) response.writeHead(410).end(JSON.stringify({ code }));
      else response.end(GRANTED);
    });
    const holding = client.withLock("a", () => Promise.reject(cause));
    await assert.rejects(holding, code === "grant-lost" ? { code, cause } : cause);
  }
});

test("a release attempt gets a third of the grant's time", async (t) => {
  let limitMs = Infinity;
  const endpoints = await mockEndpoint(t, ({ headers }, response) => {
    limitMs = parseInt(String(headers["request-timeout"]));
    response.end(GRANTED);
  });
  await connect(t, { endpoints, timeoutMs: 600_000 })[0].withLock("a", noWork);
  assert.ok(limitMs <= 30_000, String(limitMs));
});

test("a nested call stops with the outer grant", async (t) => {
  const client = await mock(t, ({ method }, response) => {
    if (method === "PUT") response.writeHead(412).end('{"code":"stale-token"}');
    else response.end(GRANTED);
  });
  let reason: unknown;
  const holding = client.withLock("a", (outer) =>
    client.withLock("b", async (inner) => {
      await assert.rejects(client.kv.put("k", "", { ifHeld: outer }));
      assert.throws(inner.check, /"a" is lost/);
      reason = inner.signal.reason;
    }),
  );
  await assert.rejects(holding, { code: "grant-lost" });
  assert.match(String(reason), /"a" is lost/);
});

test("an observable is refused, and runs under the lock if the work awaits it", async (t) => {
  const client = await mock(t, (_, response) => response.end(GRANTED));
  const handler = (grant: Grant) => defer(() => [grant.remainingMs > 0]);
  await assert.rejects(client.withLock("a", handler), /observable.*lastValueFrom/);
  assert.equal(await client.withLock("a", (grant) => lastValueFrom(handler(grant))), true);
  assert.ok((await client.withLock("a", () => new Subject())) instanceof Subject);
});

test("an observable from a promise is the result, with one warning", async (t) => {
  const warnings: string[] = [];
  const endpoints = await mockEndpoint(t, (_, response) => response.end(GRANTED));
  const [client] = connect(t, { endpoints, onWarning: (text) => warnings.push(text) });
  for (const payment of [1, 2]) {
    const paid = await client.withLock("pay", async () => of(await lastValueFrom(of(payment))));
    assert.equal(await lastValueFrom(paid), payment);
  }
  assert.equal(warnings.length, 1);
  assert.match(warnings.join(), /lazy one would run without the lock/);
});

test("a nested call does not run after the outer loss, but a later call does", async (t) => {
  const client = await mock(t, ({ method }, response) => {
    if (method === "PUT") response.writeHead(412).end('{"code":"stale-token"}');
    else response.end(GRANTED);
  });
  const work = t.mock.fn(noWork);
  const term = client.withLeadership("a", async (outer) => {
    await assert.rejects(client.kv.put("k", "", { ifHeld: outer }));
    await assert.rejects(client.withLock("b", work), /"a" is lost/);
    await assert.rejects(client.campaign("b", {}, work), /"a" is lost/);
  });
  await assert.rejects(term, (error: Error) => /"a" is lost/.test(error.message) && !error.cause);
  assert.equal(work.mock.callCount(), 0);
  assert.equal(await client.withLock("b", work), "done");
});

test("doubt of the outer grant ends a nested wait, and allows a clean-up", onNode, async (t) => {
  const [[client, name], [rival]] = [connect(t), connect(t)];
  const holding = rival.withLock(`${name}/busy`, () =>
    client.withLock(name, { maxHoldMs: 2000 }, async () => {
      await assert.rejects(client.withLock(`${name}/busy`, { waitMs: 60_000 }, noWork), {
        code: "grant-in-doubt",
      });
      return client.withLock(`${name}/checkpoint`, ({ signal }) => signal.aborted);
    }),
  );
  assert.equal(await holding, false);
});

test("work that leaves its loop at the signal fails, but finished work does not", async (t) => {
  const loop = async ({ signal }: Grant) => {
    while (!signal.aborted) await setTimeout(5);
  };
  const granting = () => mock(t, (_, response) => response.end(GRANTED));
  const closing = (client: Lockstep, work: Work<unknown>) => async (grant: Grant) => {
    await client.close();
    return work(grant);
  };
  let client = await granting();
  const limit = { maxHoldMs: 200 };
  await assert.rejects(client.withLock("a", limit, loop), { code: "grant-in-doubt" });
  await assert.rejects(client.withPermit("a", { ...limit, limit: 1 }, loop), {
    code: "grant-in-doubt",
  });
  const own = new AbortController();
  await client.withLock("a", { signal: own.signal }, (grant) => (own.abort(), loop(grant)));
  await assert.rejects(client.withLock("a", closing(client, loop)), { code: "closed" });
  client = await granting();
  assert.equal(await client.withLock("a", closing(client, noWork)), "done");
  client = await granting();
  await client.withLeadership("a", closing(client, loop));
});

test("check passes in a task that has outlived the enclosing function", async (t) => {
  const client = await mock(t, (_, response) => response.end(GRANTED));
  const outer: Promise<Promise<string>[]> = client.withLock("a", () => [
    client.withLock("b", (inner) => outer.then(inner.check).then(noWork)),
  ]);
  assert.deepEqual(await Promise.all(await outer), ["done"]);
});

test("only a failure after the own work has afterWork", async (t) => {
  const client = await mock(t, ({ url = "" }, response) => {
    if (/\/(\w+):\1$/.test(url)) response.writeHead(403).end('{"code":"forbidden"}');
    else response.end(GRANTED);
  });
  const release = () => client.withLock("release", noWork);
  await assert.rejects(client.withLock("acquire", noWork), { afterWork: undefined });
  await assert.rejects(release, { afterWork: true });
  await assert.rejects(client.withLock("outer", release), { afterWork: false });
});

test("shutdown waits for the work, the release and the end of a wait", onNode, async (t) => {
  const [[client, name], [other]] = [connect(t), connect(t)];
  let cleanedUp = false;
  const work = async ({ signal }: Grant) => {
    await assert.rejects(client.shutdown(), /call close/);
    await once(signal, "abort");
    cleanedUp = (await locks()).length === 1;
  };
  const locks = async () => {
    const answer = await other.request("GET", `/v1/locks?prefix=${name}`);
    return (answer.json() as { items: { waiters: number }[] }).items;
  };
  const calls = Promise.allSettled([client.withLock(name, work), client.withLock(name, work)]);
  while ((await locks())[0]?.waiters !== 1);

  await client.shutdown();

  assert.deepEqual([cleanedUp, await locks()], [true, []]);
  await calls;
});
