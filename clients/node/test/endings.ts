// The Node program of the table of endings. EndingsIT describes its arguments and lines.
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";
import { Lockstep, LockstepError, type Grant } from "../src/index.js";

const [form = "", ending, name = "", ttl] = process.argv.slice(2);
const client = new Lockstep();
const stop = new AbortController();
const options = {
  ttlMs: Number(ttl) * 1000,
  signal: stop.signal,
  ...(ending === "max-hold" && { maxHoldMs: 3000 }),
};
let hasWorked = false;

const forms: Record<string, () => Promise<unknown>> = {
  lock: () => client.withLock(name, options, work),
  semaphore: () => client.withPermit(name, { ...options, limit: 1 }, work),
  election: () => client.withLeadership(name, options, work),
  "election.run": () => client.campaign(name, options, work),
  // The client must not take an early return for a success.
  once: () =>
    client.once(name, { ...options, period: "p" }, (claim) =>
      work(claim).catch((error: unknown) => {
        if (!claim.signal.aborted) throw error;
      }),
    ),
  "lock.nested": () =>
    client.withLock(name, options, () =>
      client.withLock(`${name}/inner`, { signal: stop.signal, ttlMs: 3_600_000 }, work),
    ),
};

async function work(grant: Grant): Promise<void> {
  console.log(hasWorked ? "again" : "working");
  if (hasWorked) {
    stop.abort();
    return;
  }
  hasWorked = true;
  try {
    if (ending === "return") return;
    if (ending === "exception") throw new RangeError();
    if (ending === "cancel") stop.abort();
    if (ending === "timeout") stop.abort(new DOMException("", "TimeoutError"));
    if (ending === "close") void client.close();
    if (!grant.signal.aborted) await once(grant.signal, "abort");
    console.log(
      `told signal ${describe(grant.signal.reason)}, check ${await attempt(grant.check)}`,
    );
    if (ending === "exit") await exit(3);
    await setTimeout(1000); // The work cleans up.
    grant.signal.throwIfAborted();
  } finally {
    console.log("ended");
  }
}

async function exit(status: number): Promise<void> {
  await client.close();
  process.exit(status);
}

function attempt(action: () => unknown): Promise<string> {
  return Promise.resolve()
    .then(action)
    .then(() => "ok", describe);
}

function describe(error: unknown): string {
  return error instanceof LockstepError ? error.code : (error as Error).name;
}

process.once("SIGTERM", () => void exit(0));
void attempt(() => forms[form]?.()).then((result) => console.log(`caller ${result}`));
