import { AsyncResource } from "node:async_hooks";
import type { Request } from "./call.js";
import { hasEnded, LockstepError, lostError, messageOf } from "./errors.js";
import type { Lease } from "./lease.js";
import { onAbort } from "./signals.js";
import type { Transport } from "./transport.js";

/** The state of a lease or grant that the renewer renews. It reports doubt and loss. */
export class Keeper {
  readonly #doubt = new AbortController();
  readonly #loss = new AbortController();
  readonly #running = new AbortController();
  readonly doubted: AbortSignal = this.#doubt.signal;
  readonly lost: AbortSignal = this.#loss.signal;
  readonly stopped: AbortSignal = this.#running.signal;
  /** The program's listeners run in the async context of their own grant. */
  readonly #context = new AsyncResource("LockstepKeeper");
  /** The start of the last renewal or hedge. */
  #askedAt = 0;
  #renewing = false;
  #lastFailure = "";
  #holdEnd = Infinity;

  constructor(
    private readonly transport: Transport,
    private readonly subject: string,
    public lease: Lease,
    readonly renewal: Request,
    readonly hasGrant = false,
  ) {
    transport.renewer.add(this);
  }

  /** From now on, the client logs doubt and loss. After `maxHoldMs`, the doubt is final. */
  beginWork(maxHoldMs = Infinity): void {
    this.#holdEnd = this.transport.now() + maxHoldMs;
    const { doubted, lost, transport } = this;
    onAbort(lost, () => transport.settings.warn(messageOf(lost.reason)));
    onAbort(doubted, () => {
      if (!lost.aborted) transport.settings.warn(messageOf(doubted.reason));
    });
  }

  get isOverdue(): boolean {
    return this.transport.now() >= this.#holdEnd;
  }

  get remainingMs(): number {
    return this.#running.signal.aborted
      ? 0
      : Math.max(0, this.lease.deadline - this.transport.now());
  }

  /** Reads the clock. Returns the reason why the program cannot rely on the lease, if there is one. */
  trouble(): LockstepError | undefined {
    const now = this.transport.now();
    const reason = `no renewal has succeeded in time. ${this.#lastFailure}`.trim();
    if (now >= this.lease.deadline) this.lose(reason);
    if (this.lost.aborted) return this.lost.reason as LockstepError;
    if (this.#running.signal.aborted) return lostError(this.subject, "its function has returned.");
    if (now < this.lease.doubtAt && !this.isOverdue) return undefined;
    const cause = this.isOverdue ? "it has reached its maxHoldMs." : reason;
    const doubt = new LockstepError("grant-in-doubt", `${this.subject} is in doubt: ${cause}`, {
      outcome: "unknown",
    });
    this.#doubt.abort(doubt);
    return doubt;
  }

  /** Records the loss, which is final. */
  lose(reason: string): void {
    if (this.#running.signal.aborted) return;
    this.stop();
    this.#loss.abort(lostError(this.subject, reason));
    this.#doubt.abort(this.lost.reason);
  }

  stop(): void {
    this.transport.renewer.remove(this);
    this.#running.abort("stopped"); // The default reason would record a stack.
  }

  tick(): void {
    this.#context.runInAsyncScope(() => this.trouble());
  }

  isDue(now: number): boolean {
    return !this.#renewing && now >= this.lease.renewAt;
  }

  /**
   * Returns whether the caller must renew, and report the result. With `early`, a renewal that is
   * due soon begins too, so that it can share a request.
   */
  beginRenewal(now: number, early: boolean): boolean {
    if (!this.isDue(early ? now + this.lease.ttlMs / 6 : now)) return false;
    this.#renewing = true;
    this.#askedAt = now;
    return true;
  }

  /**
   * Returns whether an unanswered renewal needs a second request beside it. That happens at most
   * four times, between half of the TTL and the doubt.
   */
  beginHedge(now: number): boolean {
    const { ttlMs, doubtAt, deadline } = this.lease;
    const due = Math.max(deadline - ttlMs / 2, this.#askedAt + ttlMs / 15);
    const begins = this.#renewing && now >= due && now < doubtAt;
    if (begins) this.#askedAt = now;
    return begins;
  }

  renewed(lease: Lease, role: Request["renewal"]): void {
    if (role === "regular") this.#renewing = false;
    if (this.remainingMs > 0 && lease.start >= this.lease.start) this.lease = lease;
    this.#lastFailure = "";
  }

  failed(error: unknown, role: Request["renewal"]): void {
    if (role === "regular") this.#renewing = false;
    this.#lastFailure = messageOf(error);
    if (hasEnded(error)) this.#context.runInAsyncScope(() => this.lose(this.#lastFailure));
  }
}
