import { ATTEMPT_MIN_MS, send, type Request } from "./call.js";
import { hasEnded, LockstepError, lostError, messageOf } from "./errors.js";
import { readLease, type Lease } from "./lease.js";
import type { Transport } from "./transport.js";

/** Timers stop during a suspension, so a keeper reads the clock at this interval. */
const TICK_MS = 100;

/** Renews a lease or grant, and reports doubt and loss. */
export class Keeper {
  readonly #doubt = new AbortController();
  readonly #loss = new AbortController();
  readonly #running = new AbortController();
  readonly doubted: AbortSignal = this.#doubt.signal;
  readonly lost: AbortSignal = this.#loss.signal;
  readonly #ticks = setInterval(() => void this.#tick(), TICK_MS);
  #renewing = false;
  #lastFailure = "";

  constructor(
    private readonly transport: Transport,
    private readonly subject: string,
    public lease: Lease,
    private readonly renewal: Request,
  ) {
    if (renewal.background) this.#ticks.unref();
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
    if (now < this.lease.doubtAt) return undefined;
    const doubt = new LockstepError("grant-in-doubt", `${this.subject} is in doubt: ${reason}`, {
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
    clearInterval(this.#ticks);
    this.#running.abort();
  }

  async #tick(): Promise<void> {
    const { transport } = this;
    this.trouble();
    if (this.#renewing || this.lost.aborted || transport.now() < this.lease.renewAt) return;
    this.#renewing = true;
    try {
      // A third of the remaining time leaves time for other nodes.
      const limitMs = Math.max(
        ATTEMPT_MIN_MS,
        Math.min(this.remainingMs / 3, transport.settings.timeoutMs),
      );
      const answer = await send(transport, {
        ...this.renewal,
        limitMs,
        signal: this.#running.signal,
      });
      if (this.remainingMs > 0) this.lease = readLease(answer);
      this.#lastFailure = "";
    } catch (error) {
      this.#lastFailure = messageOf(error);
      if (hasEnded(error)) this.lose(this.#lastFailure);
    } finally {
      this.#renewing = false;
    }
  }
}
