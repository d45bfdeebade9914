import { checkRange, checkTtl } from "./arguments.js";
import type { Answer } from "./attempt.js";
import { send, type Request } from "./call.js";
import { duration, escapeName } from "./encoding.js";
import {
  hasCode,
  hasEnded,
  isTemporary,
  LockstepError,
  lostError,
  messageOf,
  throwIfStopped,
} from "./errors.js";
import { Keeper } from "./keeper.js";
import { leaseDeletion, leaseRenewal, Leases, readLease, type Lease } from "./lease.js";
import { jitter, sleep } from "./signals.js";
import { Slots } from "./slots.js";
import type { Target } from "./target.js";
import type { Transport } from "./transport.js";
import type { Grant, GrantOptions } from "./types.js";

/** A poll is short, so that the client soon leaves a node that has become silent. */
const POLL_MAX_MS = 5000;
const RETRY_PAUSE_MS = 100;
const HOLD_MAX_MS = 365 * 86_400_000;
/** This many callers of one name wait in the cluster, and the others in the client. */
const LINE_MAX = 16;
/** A request can name this many grants of its caller. */
const HOLDING_MAX = 16;

/** Gets one grant, at once or after a wait in the queue. */
export class Acquisition {
  /** The client has created the lease, so a release does not end it. */
  queued = false;
  readonly #leases: Leases;
  #fields: Record<string, unknown>;
  /** The options that are no fields of the body. */
  readonly #headers: Record<string, string | undefined>;
  readonly #end: number;
  #warned = false;

  constructor(
    readonly transport: Transport,
    readonly target: Target,
    private readonly options: GrantOptions,
    private readonly outer: Grant[],
  ) {
    transport.followTestNode();
    this.#leases = new Leases(transport, checkTtl(options.ttlMs), { signal: options.signal });
    const { owner } = transport.settings;
    const { maxHoldMs, waitMs } = options;
    this.#fields = target.isClaim ? target.fields : { ...target.fields, owner };
    this.#headers = {
      "lockstep-job": target.job,
      "lockstep-max-hold":
        maxHoldMs === undefined
          ? undefined
          : duration(checkRange("maxHoldMs", maxHoldMs, 1, HOLD_MAX_MS)),
      "lockstep-owner": target.isClaim ? escapeName(owner) : undefined,
      "lockstep-period-length": target.periodLength,
      "lockstep-waiting": waitMs === 0 ? undefined : "true",
    };
    this.#end = transport.now() + checkRange("waitMs", options.waitMs ?? Infinity, 0, Infinity);
  }

  get #leftMs(): number {
    return Math.max(0, this.#end - this.transport.now());
  }

  async acquire(): Promise<Lease> {
    for (let pause = RETRY_PAUSE_MS; ; pause = Math.min(2 * pause, POLL_MAX_MS)) {
      try {
        return await this.#confirm(await (this.queued ? this.#waitInLine() : this.#takeIfFree()));
      } catch (error) {
        if (!this.#leftMs) throw error;
        if (hasCode(error, "period-running")) {
          // A period has no queue, so the client asks again.
          this.#keepDue(error as LockstepError);
          await sleep(Math.min(this.#leftMs, jitter(pause)), this.options);
        } else if (hasCode(error, "lock-held")) this.queued = true;
        else if (isTemporary(error) || hasEnded(error)) await this.#pause(error);
        else throw error;
      }
    }
  }

  abandon(lease: string, ending: Request = this.target.release(lease)): Promise<void> {
    return this.#leases.abandon(
      this.queued ? { ...leaseDeletion(lease), headers: ending.headers } : ending,
    );
  }

  /** Names the due time of a refusal in later attempts, because a wait can pass the next one. */
  #keepDue({ problem: { due } }: LockstepError): void {
    if (this.#fields.cron && due) this.#fields = { ...this.#fields, due };
  }

  /** Needs only one request, and no permission for leases. */
  #takeIfFree(): Promise<Lease> {
    return this.#leases.create(
      this.target.acquirePath,
      this.#fields,
      (id) => this.target.release(id),
      this.#headers,
    );
  }

  /** Renews a grant that has arrived too late to be relied on. */
  async #confirm(lease: Lease): Promise<Lease> {
    const { transport, target } = this;
    const { signal } = this.options;
    const { id, token, period, due } = lease;
    try {
      if (transport.now() >= lease.doubtAt) {
        lease = readLease(await send(transport, { ...target.renewal(id), signal }));
        if (transport.now() >= lease.doubtAt) {
          throw lostError(target.subject, "the cluster responds too slowly. Give a longer ttlMs.");
        }
      }
      throwIfStopped(signal, "unknown");
      return { ...lease, id, token, period, due };
    } catch (error) {
      await this.abandon(id);
      throw error;
    }
  }

  async #waitInLine(): Promise<Lease> {
    // The cluster must see each wait that can be part of a deadlock.
    if (this.outer.length > 0) return this.#waitInCluster();
    const { lines } = this.transport;
    const line = lines.get(this.target.path) ?? new Slots(LINE_MAX);
    lines.set(this.target.path, line);
    if (!(await line.take(this.#leftMs, this.options))) this.#notGranted();
    try {
      return await this.#waitInCluster();
    } finally {
      line.give();
      if (line.idle) lines.delete(this.target.path);
    }
  }

  /**
   * Waits with a lease and a durable ticket, so its position survives failed nodes. Deleting the
   * lease cancels the wait, also for a request that arrives late.
   */
  async #waitInCluster(): Promise<Lease> {
    const lease = await this.#leases.create();
    const position = new Keeper(this.transport, "The position", lease, leaseRenewal(lease.id));
    try {
      const granted = await this.#awaitGrant(lease.id).finally(() => position.stop());
      const { token, due } = readLease(granted);
      return { ...position.lease, id: lease.id, token, due };
    } catch (error) {
      await this.abandon(lease.id);
      throw error;
    }
  }

  async #awaitGrant(lease: string): Promise<Answer> {
    const newUntil = this.transport.now() + POLL_MAX_MS;
    for (let ticket: string | undefined; ;) {
      try {
        const answer = await this.#poll(lease, ticket, this.transport.now() < newUntil);
        if (answer.status === 202) {
          if (!this.#leftMs) this.#notGranted();
          ({ ticket } = answer.json() as { ticket: string });
        } else if (ticket && this.#fields.cron && !readLease(answer).due) {
          // A ticket has no due time. A repeated acquire returns the same grant with it.
          ticket = undefined;
        } else return answer;
      } catch (error) {
        if (!isTemporary(error) || !this.#leftMs) throw error;
        await this.#pause(error);
      }
    }
  }

  /** Enters the queue or asks for the ticket. Without a free slot it waits here, not at the node. */
  async #poll(lease: string, ticket: string | undefined, isNew: boolean): Promise<Answer> {
    const { transport, target, options } = this;
    const choices = isNew ? [transport.polls, transport.newPolls] : [transport.polls];
    const slots = choices.find((choice) => choice.tryTake());
    try {
      if (ticket && !slots) await sleep(Math.min(this.#leftMs, jitter(1000)), options);
      const waitMs = slots ? Math.min(this.#leftMs, POLL_MAX_MS) : 0;
      const wait = duration(waitMs);
      const body = { ...this.#fields, lease, keep: true, wait };
      const request = ticket
        ? { method: "GET", path: target.path, query: { ticket, wait } }
        : { method: "POST", path: target.acquirePath, body, headers: this.#queueHeaders() };
      return await send(transport, { ...request, waitMs, signal: options.signal });
    } finally {
      slots?.give();
    }
  }

  #queueHeaders() {
    const held = this.outer.slice(-HOLDING_MAX).map(({ lease, token }) => `${lease}:${token}`);
    return {
      ...this.#headers,
      "lockstep-holding": held.join(",") || undefined,
      "lockstep-on-deadlock": this.options.failOnDeadlock ? "fail" : undefined,
    };
  }

  async #pause(error: unknown): Promise<void> {
    const message = `${this.target.subject} is not available yet, and the wait goes on.`;
    if (!this.#warned) this.transport.settings.warn(`${message} ${messageOf(error)}`);
    this.#warned = true;
    const pause = Math.max(RETRY_PAUSE_MS, this.transport.outage.pause(this.transport.now()));
    await sleep(Math.min(this.#leftMs, pause), this.options);
  }

  #notGranted(): never {
    throwIfStopped(this.options.signal, "not_applied");
    throw new LockstepError("lock-held", `${this.target.subject} was not free within waitMs.`);
  }
}
