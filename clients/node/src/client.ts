import { isDeepStrictEqual } from "node:util";
import { checkOptions, checkPeriod, checkRange, checkTtl } from "./arguments.js";
import { send } from "./call.js";
import { campaign } from "./campaign.js";
import { duration, escapeName, keyPath, readLeader, toBytes, type Item } from "./encoding.js";
import { ignoring, throwIfStopped } from "./errors.js";
import { BlockGenerator } from "./generator.js";
import { enclosingGrants, hold, holdUntilDisposal } from "./hold.js";
import { keysOf, write } from "./keys.js";
import { runOnce } from "./once.js";
import { KeptKey } from "./registration.js";
import { SCHEDULE_OPTIONS, scheduleFields } from "./schedule.js";
import { readSettings } from "./settings.js";
import { sleep } from "./signals.js";
import { Stream } from "./stream.js";
import { Target } from "./target.js";
import { Transport } from "./transport.js";
import type * as api from "./types.js";

const GRANT_OPTIONS = ["waitMs", "ttlMs", "signal", "failOnDeadlock", "maxHoldMs"] as const;
const ONCE_OPTIONS = ["everyMs", "period", "waitMs", "ttlMs", "signal", "maxHoldMs"] as const;
/** A stored answer would not renew, and /v1/cluster stores none. */
const KEYLESS = /^\w+ \/v1\/(cluster\b|touch\/)|^POST [^?]*(:renew($|\?)|\?(.*&)?verb=renew)/;

type WithWork<Options, T> = [work: api.Work<T>] | [options: Options, work: api.Work<T>];

/** The client of one cluster. It connects with its first call. */
export class Lockstep implements AsyncDisposable {
  readonly kv: api.Keys;
  readonly #transport: Transport;
  readonly #registrations = new Set<api.Registration>();

  constructor(options: api.ClientOptions = {}) {
    this.#transport = new Transport(readSettings(options));
    this.kv = keysOf(this.#transport);
  }

  /**
   * Waits for a lock, calls `work` once, and returns its result. A lock is not re-entrant.
   *
   * The work must stop when `grant.signal` aborts. The client renews the lock until the work has
   * settled, and then releases it. After a loss the call rejects, even if the work has succeeded.
   * So does it if the work returns after it has read `signal.aborted` in doubt or after `close`.
   */
  withLock<T>(name: string, work: api.Work<T>): Promise<T>;
  withLock<T>(name: string, options: api.LockOptions, work: api.Work<T>): Promise<T>;
  async withLock<T>(name: string, ...rest: WithWork<api.LockOptions, T>): Promise<T> {
    const [options = {}, work] = rest.length === 1 ? [undefined, ...rest] : rest;
    checkOptions(options, ["shared", "job", ...SCHEDULE_OPTIONS, ...GRANT_OPTIONS]);
    const { shared, job = false } = options;
    const schedule = scheduleFields(options);
    if (schedule && typeof job !== "boolean")
      throw new TypeError("The job has both an interval and a schedule. Give job or cron.");
    const header = typeof job === "boolean" ? String(job) : duration(checkPeriod("job", job));
    const target = new Target(
      "lock",
      name,
      { mode: shared ? "shared" : undefined, ...schedule },
      job ? header : undefined,
    );
    return hold(this.#transport, target, options, work);
  }

  /** Is like `withLock`, for up to 32 locks. It gets them all at once, and with one token. */
  withLocks<T>(names: readonly string[], work: api.Work<T>): Promise<T>;
  withLocks<T>(names: readonly string[], options: api.GrantOptions, work: api.Work<T>): Promise<T>;
  async withLocks<T>(names: readonly string[], ...rest: WithWork<api.GrantOptions, T>): Promise<T> {
    const [options = {}, work] = rest.length === 1 ? [undefined, ...rest] : rest;
    checkOptions(options, [...GRANT_OPTIONS]);
    if (typeof names === "string") throw new TypeError("The names are no array. Use withLock.");
    const all = [...new Set(names)].sort();
    const target = new Target("lock", all[0] ?? "", all.length > 1 ? { names: all } : {});
    return hold(this.#transport, target, options, work);
  }

  /**
   * Calls `work`, unless another client runs it or has done it in the present period. Returns
   * whether it has. The period is done only if the work succeeds before its signal aborts.
   */
  async once(
    name: string,
    options: api.OnceOptions,
    work: (claim: api.Claim) => unknown,
  ): Promise<boolean> {
    checkOptions(options, [...ONCE_OPTIONS, ...SCHEDULE_OPTIONS]);
    return runOnce(this.#transport, name, options, work);
  }

  /** Is like `withLock`, for permits of a semaphore. */
  async withPermit<T>(name: string, options: api.PermitOptions, work: api.Work<T>): Promise<T> {
    checkOptions(options, ["limit", "permits", ...GRANT_OPTIONS]);
    const { limit, permits } = options;
    return hold(this.#transport, new Target("semaphore", name, { limit, permits }), options, work);
  }

  /** Is like `withLock`, for one term as the leader of an election. */
  withLeadership<T>(name: string, work: api.Work<T>): Promise<T>;
  withLeadership<T>(name: string, options: api.LeadershipOptions, work: api.Work<T>): Promise<T>;
  async withLeadership<T>(name: string, ...rest: WithWork<api.LeadershipOptions, T>): Promise<T> {
    const [options = {}, work] = rest.length === 1 ? [undefined, ...rest] : rest;
    checkOptions(options, ["value", ...GRANT_OPTIONS]);
    const target = new Target("election", name, { value: options.value });
    return hold(this.#transport, target, options, work);
  }

  /**
   * Waits for a lock, and returns its grant for `await using`. The rules of `withLock` apply, but
   * the client cannot see the block. So the lock cannot be a job, and calls in the block do not
   * count as nested: doubt of this grant does not stop them unless they get `grant.signal`.
   */
  async acquireLock(
    name: string,
    options: api.GrantOptions & Pick<api.LockOptions, "shared"> = {},
  ): Promise<api.DisposableGrant> {
    checkOptions(options, ["shared", ...GRANT_OPTIONS]);
    return holdUntilDisposal((work) => this.withLock(name, options, work));
  }

  /** Is like `acquireLock`, for the locks of `withLocks`. */
  acquireLocks(
    names: readonly string[],
    options: api.GrantOptions = {},
  ): Promise<api.DisposableGrant> {
    return holdUntilDisposal((work) => this.withLocks(names, options, work));
  }

  /** Is like `acquireLock`, for permits of a semaphore. */
  acquirePermit(name: string, options: api.PermitOptions): Promise<api.DisposableGrant> {
    return holdUntilDisposal((work) => this.withPermit(name, options, work));
  }

  /** Is like `acquireLock`, for one term as the leader of an election. */
  acquireLeadership(
    name: string,
    options: api.LeadershipOptions = {},
  ): Promise<api.DisposableGrant> {
    return holdUntilDisposal((work) => this.withLeadership(name, options, work));
  }

  /**
   * Calls `withLeadership` again after each term, until `signal` aborts or the client closes. After
   * a failed term it warns, and pauses for 0.1 s, doubling up to 10 s. It rejects only with an
   * error that no retry solves, such as a missing permission.
   */
  async campaign(
    name: string,
    options: api.LeadershipOptions,
    work: api.Work<unknown>,
  ): Promise<void> {
    checkOptions(options, ["value", ...GRANT_OPTIONS]);
    return campaign(
      this.#transport,
      new Target("election", name, { value: options.value }),
      options,
      work,
    );
  }

  /** Returns the present leader of an election, if there is one. */
  async leader(election: string, options: api.CallOptions = {}): Promise<api.Leader | undefined> {
    const path = `/v1/elections/${escapeName(election)}`;
    const answer = await this.request("GET", path, options).catch(ignoring("election-vacant"));
    return answer && readLeader(answer.json() as Item);
  }

  /** Yields the present leader or `undefined`, and then each change of the leader or its value. */
  async *watchLeader(
    election: string,
    options: api.CallOptions = {},
  ): AsyncGenerator<api.Leader | undefined, void> {
    checkOptions(options, ["signal"]);
    const path = keyPath("/v1/watch/", election);
    const stream = new Stream(this.#transport, path, { kind: "election" });
    let reported: api.Leader | undefined | null = null;
    for await (const batch of stream.batches(options.signal)) {
      for (const step of batch) {
        if (step.type === "reset") continue;
        const last = step.items.at(-1); // A transfer has two events in one revision.
        const leader = last && last.type !== "vacant" ? readLeader(last) : undefined;
        if (!isDeepStrictEqual(leader, reported)) yield (reported = leader);
      }
    }
  }

  /**
   * Writes a key that lives as long as the program, but does not keep it alive. If the key expires
   * in an outage or is deleted, the client writes it again. `signal` limits only the first write.
   */
  async register(
    key: api.Data,
    value: api.Data,
    options: api.RegisterOptions = {},
  ): Promise<api.Registration> {
    checkOptions(options, ["ttlMs", "signal"]);
    const path = keyPath("/v1/kv/", key);
    const kept = new KeptKey(this.#transport, path, toBytes(value), checkTtl(options.ttlMs));
    const forget = () => this.#registrations.delete(kept);
    this.#registrations.add(kept);
    try {
      await kept.start(options.signal);
    } catch (error) {
      forget();
      throw error;
    }
    return { close: () => kept.close().finally(forget) };
  }

  /** Returns the next number of a sequence, or the first of `count`. The numbers can have gaps. */
  async nextId(
    sequence: string,
    options: api.CallOptions & { count?: number } = {},
  ): Promise<bigint> {
    checkOptions(options, ["count", "signal"]);
    const { count, signal } = options;
    const path = `/v1/ids/${escapeName(sequence)}:next`;
    // A retry without a key only leaves a gap, whereas a key costs a log entry for each call.
    const request = { method: "POST", path, query: { count }, signal, repeatable: true };
    return BigInt(((await send(this.#transport, request)).json() as { first: string }).first);
  }

  /** Returns a generator that takes `blockSize` ids at once: 1 to 1,000,000, and 1,000 by default. */
  idGenerator(sequence: string, options: { blockSize?: number } = {}): api.IdGenerator {
    checkOptions(options, ["blockSize"]);
    return new BlockGenerator(this.#transport, sequence, options.blockSize);
  }

  /**
   * Sends any request below /v1/, with the client's failover and retries. The cluster applies a
   * write at most once. It cannot read an endless stream, and renews nothing that it acquires.
   */
  async request(
    method: string,
    path: string,
    options: api.RequestOptions = {},
  ): Promise<api.ApiResponse> {
    checkOptions(options, ["query", "headers", "body", "waitMs", "signal", "ifHeld"]);
    checkRange("waitMs", options.waitMs ?? 0, 0, 86_400_000);
    method = method.toUpperCase();
    const line = `${method} ${path}`;
    if (!/^[A-Z]+ \/v1\/[!-~]*$/.test(line)) {
      throw new TypeError(
        `${line} is invalid. Begin with /v1/, and pass names through escapeName.`,
      );
    }
    const repeatable = KEYLESS.test(line) || options.query?.verb === "renew";
    const request = { ...options, method, path, repeatable };
    const { status, headers, body, json } = await write(this.#transport, request, options);
    return { status, headers, body, json };
  }

  /**
   * Ends all calls, waits, watches and registrations, and aborts the signal of each grant. It does
   * not wait for their functions: each keeps its grant until it has settled.
   */
  async close(): Promise<void> {
    this.#transport.close();
    await Promise.all([...this.#registrations].map((registration) => registration.close()));
  }

  /** Calls `close`, at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Closes the client, and waits until the functions under grants have settled, and their grants
   * and all waits have ended. That includes the disposal of each grant of `acquireLock` and the
   * like, so do not call it in the block of such a grant. `signal` limits the wait.
   */
  async shutdown(options: api.CallOptions = {}): Promise<void> {
    checkOptions(options, ["signal"]);
    if (enclosingGrants(this.#transport).length > 0)
      throw new TypeError("shutdown would wait for its own caller. Under a grant, call close.");
    await sleep(Infinity, options, Promise.allSettled([this.close(), ...this.#transport.holds]));
    throwIfStopped(options.signal, "unknown");
  }
}
