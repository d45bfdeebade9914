/// <reference lib="esnext.disposable" preserve="true" />

/** A key or value. Text is stored as UTF-8. */
export type Data = string | Uint8Array;

export interface ClientOptions {
  /** The URLs of the nodes, in place of `LOCKSTEP_ENDPOINTS`. */
  endpoints?: string | readonly string[];
  /** The folder that `lockstep certs user` wrote, in place of `LOCKSTEP_CERTS`. */
  certificates?: string;
  /** The user's token, in place of `LOCKSTEP_AUTH_TOKEN`. */
  token?: string;
  /** A file with the token, in place of `LOCKSTEP_AUTH_TOKEN_FILE`. */
  tokenFile?: string;
  /** Limits a call with all its retries. The default is 10 s. */
  timeoutMs?: number;
  /** The name that others see for this client's grants. The default is PID@HOST. */
  owner?: string;
  /** Gets doubt, loss, changes of the node, and failures that no call throws. */
  onWarning?: (message: string) => void;
}

export interface CallOptions {
  /** Ends the call with the code `cancelled`, and with the signal's reason as `cause`. */
  signal?: AbortSignal;
}

export interface GrantOptions {
  /** Ends the wait, or later aborts `grant.signal`. In a nested call, give the outer grant's. */
  signal?: AbortSignal;
  /** The grant of a dead program ends after this time: 1 s to 24 h, and 15 s by default. */
  ttlMs?: number;
  /** Limits the wait, which then fails with `lock-held`. 0 tries once. The default is no limit. */
  waitMs?: number;
  /** Lets the cluster end the wait with `deadlock` if it is part of a cycle. */
  failOnDeadlock?: boolean;
  /** After this time the grant is in doubt for good, so that the work stops: 1 ms to 365 days. */
  maxHoldMs?: number;
}

/** Says when a job is due. The cluster computes the due times, and the client starts nothing. */
export interface ScheduleOptions {
  /** Five fields such as `0 3 * * 1-5`, six with seconds first, or a word such as `@daily`. */
  cron?: string;
  /** The time zone of `cron`, such as `Europe/Berlin`. A schedule needs it. */
  zone?: string;
  /** The job is late if no run begins within it: 1 s to 7 days, and 10 minutes by default. */
  graceMs?: number;
  /** An earlier due time, to catch up. A string without an offset is a time in `zone`. */
  due?: Date | string;
}

/** A schedule makes the lock a job. Unlike `once`, a lock does not skip a finished due time. */
export interface LockOptions extends GrantOptions, ScheduleOptions {
  /** Shares the lock with other shared holders. */
  shared?: boolean;
  /** Lets `lockstep jobs` list its runs. A number is the period, in ms, in which it must succeed. */
  job?: boolean | number;
}

/** With a schedule, the period is its latest due time. */
export interface OnceOptions extends Omit<GrantOptions, "failOnDeadlock">, ScheduleOptions {
  /** The length of the periods, which count from 1970 in UTC: 1 s to 366 days. */
  everyMs?: number;
  /** Your own name for the period. `everyMs` is then the interval in which it must succeed. */
  period?: string;
  /** Waits while another client runs the work, to take over if it fails. The default is 0. */
  waitMs?: number;
}

export interface PermitOptions extends GrantOptions {
  /** The number of all permits of the semaphore. */
  limit: number;
  /** The number of permits to take. The default is 1. */
  permits?: number;
}

export interface LeadershipOptions extends GrantOptions {
  /** The value that observers see, such as the leader's address. */
  value?: string;
}

/** A lock, permit or leadership. It is valid until its function has settled, or its disposal. */
export interface Grant {
  /** The fencing token, which is greater than that of each earlier grant of the name. */
  readonly token: bigint;
  /** The id of the grant's lease, which ends with the release. */
  readonly lease: string;
  /** The due time of this run, if the call has a schedule. */
  readonly due?: Date;
  /** Aborts when the work must stop: in doubt, with the caller's signal, or at `close`. */
  readonly signal: AbortSignal;
  /** Aborts at a loss. Another client may then hold the grant, so even a graceful stop must end. */
  readonly lost: AbortSignal;
  /** The time for which the grant lasts without a further renewal. */
  readonly remainingMs: number;
  /**
   * Throws `grant-in-doubt` or `grant-lost`, also for an enclosing grant of this client. It reads
   * the clock, so it needs no event loop.
   */
  readonly check: () => void;
}

/**
 * A grant for `await using`. The client renews it until its disposal, which releases it.
 *
 * The disposal rejects in the same cases as `withLock` after its function, such as after a loss. If
 * the block has thrown too, the caller gets both errors in a `SuppressedError`. A second disposal
 * waits for the first one, and never rejects.
 */
export interface DisposableGrant extends Grant {
  [Symbol.asyncDispose](): Promise<void>;
}

/** The grant for the work of one period. */
export interface Claim extends Grant {
  /** The name of the period. With a schedule, it is the due time in UTC. */
  readonly period: string;
}

/** Runs under a grant. It must await everything that relies on the grant. */
export type Work<T> = (grant: Grant) => T | PromiseLike<T>;

export interface Leader {
  readonly owner: string;
  readonly value: string;
  readonly token: bigint;
}

export interface Key {
  /** The key as UTF-8. */
  readonly key: string;
  readonly keyBytes: Uint8Array;
}

/** A key at one revision. */
export interface KeyValue extends Key {
  /** The value as UTF-8. */
  readonly value: string;
  readonly valueBytes: Uint8Array;
  readonly createRevision: bigint;
  readonly modRevision: bigint;
  /** The number of writes since its creation. */
  readonly version: number;
  readonly lease: string | undefined;
}

export interface WriteOptions extends CallOptions {
  /** Writes only while the cluster has these grants, and otherwise fails with `stale-token`. */
  ifHeld?: Grant | readonly Grant[];
  /** Writes only if the key has this `modRevision`, or for 0 if it is missing. */
  ifRevision?: bigint | number;
}

export interface PutOptions extends WriteOptions {
  /** Lets the key expire. */
  ttlMs?: number;
  /** Lets the key end with this lease. */
  lease?: string;
}

export interface WatchOptions extends CallOptions {
  /** Watches all keys that begin with the key. */
  prefix?: boolean;
  /** Begins with the changes after this revision, in place of the state. */
  afterRevision?: bigint | number;
}

export type Change = ({ type: "put" } & KeyValue) | ({ type: "delete" | "expire" } & Key);

/** A `state` replaces the program's copy. After `reset`, changes are missing and a state follows. */
export type WatchEvent =
  | { type: "state"; revision: bigint; items: KeyValue[] }
  | { type: "changes"; revision: bigint; changes: Change[] }
  | { type: "reset" };

export interface RegisterOptions extends CallOptions {
  /** The key ends this long after the program. The default is 15 s. */
  ttlMs?: number;
}

export interface Registration {
  /** Deletes the key, unless another client has written it since. In an outage the key expires. */
  close(): Promise<void>;
}

/**
 * Serves the ids of a sequence from memory, and fetches the next block in the background. The ids
 * are unique, but they increase only within one generator. It needs no closing; unused ids become
 * a gap.
 *
 * After a restore, an operator may let the sequence go on below the ids in memory. So the generator
 * drops them when its client sees another cluster, and serves them only within 30 s of its last
 * successful request.
 */
export interface IdGenerator {
  /**
   * Waits for the cluster only if it can serve no id from memory. If it gets no block, it rejects,
   * such as with `ids-exhausted` at the maximum of the sequence. A later call tries again.
   */
  next(options?: CallOptions): Promise<bigint>;
}

export interface Keys {
  /** Reads a key linearizably. */
  get(key: Data, options?: CallOptions): Promise<KeyValue | undefined>;
  /** Returns the key's new `modRevision`. */
  put(key: Data, value: Data, options?: PutOptions): Promise<bigint>;
  /** Returns whether the key existed. */
  delete(key: Data, options?: WriteOptions): Promise<boolean>;
  /** Yields the keys with a prefix, in order and as of one revision. It reads page by page. */
  list(prefix: Data, options?: CallOptions): AsyncGenerator<KeyValue, void>;
  /** Yields the state, and then each change, once and in order. It waits out an outage. */
  watch(key: Data, options?: WatchOptions): AsyncGenerator<WatchEvent, void>;
}

export interface RequestOptions extends CallOptions {
  /** Guards a write, such as a transaction, as in `kv.put`. */
  ifHeld?: Grant | readonly Grant[];
  query?: Record<string, string | number | bigint | boolean | undefined>;
  headers?: Record<string, string | undefined>;
  /** Text and bytes are sent as they are, and any other value as JSON. */
  body?: unknown;
  /** The `wait` of the request, by which the timeouts grow. */
  waitMs?: number;
}

/** A node's response with a status below 400. */
export interface ApiResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Uint8Array;
  /** Parses the body. Integers beyond 2^53 become bigints. */
  readonly json: () => unknown;
}
