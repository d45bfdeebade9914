import { send } from "./call.js";
import { hasCode, messageOf } from "./errors.js";
import { Keeper } from "./keeper.js";
import { leaseDeletion, leaseRenewal, Leases } from "./lease.js";
import { sleep, type Waiting } from "./signals.js";
import type { Transport } from "./transport.js";

const CHECK_INTERVAL_MAX_MS = 5000;

/** A key on a lease. If the lease is lost or the key is deleted, the client writes it again. */
export class KeptKey {
  readonly #open = new AbortController();
  #keeper: Keeper | undefined;
  #closing: Promise<void> | undefined;

  constructor(
    private readonly transport: Transport,
    private readonly path: string,
    private readonly body: Uint8Array,
    private readonly ttlMs: number,
  ) {}

  async start(signal: AbortSignal | undefined): Promise<void> {
    await this.#write({ signal });
    void this.#maintain({ signal: this.#open.signal, background: true });
  }

  close(): Promise<void> {
    this.#open.abort();
    return (this.#closing ??= this.#end(this.#keeper, {}));
  }

  /** Puts the key on a new lease, and only then ends the old one. */
  async #write(waiting: Waiting): Promise<void> {
    const { transport, path, body } = this;
    const lease = await new Leases(transport, this.ttlMs, waiting).create();
    const renewal = { ...leaseRenewal(lease.id), background: true };
    let spare: Keeper | undefined = new Keeper(transport, "The registration", lease, renewal);
    try {
      await send(transport, { ...waiting, method: "PUT", path, query: { lease: lease.id }, body });
      if (!this.#open.signal.aborted) [this.#keeper, spare] = [spare, this.#keeper];
    } finally {
      await this.#end(spare, waiting);
    }
  }

  async #end(keeper: Keeper | undefined, waiting: Waiting): Promise<void> {
    if (!keeper) return;
    keeper.stop();
    await new Leases(this.transport, this.ttlMs, waiting).abandon(leaseDeletion(keeper.lease.id));
  }

  async #maintain(waiting: Waiting): Promise<void> {
    while (await sleep(Math.min(this.ttlMs / 3, CHECK_INTERVAL_MAX_MS), waiting)) {
      try {
        if (this.#keeper?.lost.aborted || (await this.#isMissing(waiting)))
          await this.#write(waiting);
      } catch (error) {
        const message = `${this.path} is not registered, and the client keeps trying.`;
        if (!waiting.signal?.aborted)
          this.transport.settings.warn(`${message} ${messageOf(error)}`);
      }
    }
  }

  /** The value of another client stays, so that two do not fight over the key. */
  #isMissing(waiting: Waiting): Promise<boolean> {
    return send(this.transport, { ...waiting, method: "GET", path: this.path }).then(
      () => false,
      (error: unknown) => hasCode(error, "key-not-found"),
    );
  }
}
