import { once } from "node:events";
import type { Grant } from "../src/index.js";
import type { DrivenClient } from "./driver-client.js";
import { bootMs, describe, emit, INTERRUPT, OWN_FAILURE, type Command } from "./driver-protocol.js";

/** The program behind one handle. */
export class Task {
  leave!: () => void;
  readonly #left = new Promise<void>((resolve) => (this.leave = resolve));
  readonly #interrupts = new AbortController();
  #grant: Grant | undefined;
  #ended: Promise<void> | undefined;
  #block = 0;
  #hasSeenDoubt = false;
  /** The last reported deadline, on the client's clock. */
  #deadline = -Infinity;

  constructor(
    private readonly client: DrivenClient,
    private readonly origin: Command,
  ) {}

  interrupt(): void {
    this.#interrupts.abort(INTERRUPT);
  }

  inspect() {
    let state = this.#grant && "held";
    try {
      this.#grant?.check();
    } catch (error) {
      state = describe(error).error === "grant-in-doubt" ? "in_doubt" : "lost";
    }
    this.#hasSeenDoubt ||= state === "in_doubt";
    return { state, block: this.#block };
  }

  acquire(command: Command): Promise<object> {
    return new Promise((resolve, reject) => {
      this.#ended = this.#hold(command, async () => {
        resolve(this.inspect());
        await this.#left;
        // A release leaves the period open. A function that has seen doubt cannot succeed.
        if (command.kind === "once" || this.#hasSeenDoubt) throw OWN_FAILURE;
      }).catch((error: unknown) => {
        if (error !== OWN_FAILURE) throw error;
      });
      this.#ended.catch(reject);
    });
  }

  async release(): Promise<void> {
    this.leave();
    await this.#ended;
  }

  lead(command: Command): Promise<void> {
    return this.#hold({ ...command, endless: true }, ({ signal }) => {
      signal.addEventListener("abort", () => this.#report("interrupted"));
      return this.#left;
    });
  }

  async use(command: Command): Promise<object> {
    const result = { raised: [] as string[], caught: [] as string[], work_done: false };
    const block = async ({ signal }: Grant) => {
      this.#report("entered", { block: (this.#block = 1), before: "held", stops: true });
      if (!signal.aborted) await Promise.race([this.#left, once(signal, "abort")]);
      this.#block = 0;
      signal.throwIfAborted();
      result.work_done = command.block !== "throw";
      if (result.work_done) return;
      result.raised.push("exception");
      throw OWN_FAILURE;
    };
    try {
      if (command.kind !== "counter") await this.#hold(command, block);
      else Object.assign(result, await this.client.add(command.name, 1, this.#interrupts.signal));
    } catch (thrown) {
      // After a loss, the exception of the block is the cause.
      const error =
        describe(thrown).error === "grant-lost" ? ((thrown as Error).cause ?? thrown) : thrown;
      Object.assign(result, describe(error));
      if (error === OWN_FAILURE) result.caught.push("exception");
      // A cancelled call must give the program its own reason.
      if (describe(error).error === "cancelled") result.raised.push("interrupt");
      if ([error, (error as Error).cause].includes(INTERRUPT)) result.caught.push("interrupt");
    }
    if (command.again === "enter" && this.inspect().state === "held") {
      this.#report("entered", { block: 2, before: "released" });
    }
    return { ...result, token: this.#grant?.token, ended_ms: bootMs() };
  }

  async watch(prefix: string): Promise<void> {
    try {
      for await (const event of this.client.lockstep.kv.watch(prefix, { prefix: true })) {
        const items = "items" in event ? event.items : "changes" in event ? event.changes : [];
        this.#report(event.type, { keys: items.map(({ key }) => key) });
      }
    } catch (error) {
      this.#report("ended", describe(error));
    }
  }

  /** Reports the events of a grant. It never calls `check`, so the client must notice a loss itself. */
  #hold(command: Command, work: (grant: Grant) => Promise<void>): Promise<void> {
    const observed = async (grant: Grant) => {
      this.#grant = grant;
      this.#reportDeadline("held", grant);
      grant.lost.addEventListener("abort", () => this.#report("lost"));
      grant.signal.addEventListener("abort", () => {
        if (describe(grant.signal.reason).error === "grant-in-doubt") this.#report("doubt");
      });
      const renewals = setInterval(() => this.#reportDeadline("renewed", grant), 50);
      try {
        await work(grant);
      } finally {
        clearInterval(renewals);
        this.#report("stopped");
      }
    };
    return this.client.hold(command, observed, this.#interrupts.signal);
  }

  #reportDeadline(event: string, grant: Grant): void {
    let now, left, at;
    do {
      [now, left] = [this.client.now(), grant.remainingMs];
      if (event === "renewed" && (!left || now + left < this.#deadline + 10)) return;
      at = bootMs();
    } while (this.client.now() - now > 2); // A pause between the readings would falsify the deadline.
    this.#deadline = now + left;
    this.#report(event, { at_ms: at, deadline_ms: at + Math.floor(left), lease: grant.lease });
  }

  #report(event: string, more: object = {}): void {
    const { client, handle } = this.origin;
    emit({ client, handle, event, at_ms: bootMs(), ...more });
  }
}
