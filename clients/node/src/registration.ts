import { send } from "./call.js";
import { readKeyValue, type Integer, type Item } from "./encoding.js";
import { hasCode, messageOf } from "./errors.js";
import { Keeper } from "./keeper.js";
import { leaseDeletion, leaseRenewal, Leases } from "./lease.js";
import { sleep, type Waiting } from "./signals.js";
import type { Transport } from "./transport.js";

const CHECK_INTERVAL_MAX_MS = 5000;

/**
 * A key on a lease. The client writes it again if the lease is lost, if the key is deleted, if a
 * restore has undone the write, or if the key changes on that lease.
 */
export class KeptKey {
  readonly #open = new AbortController();
  #keeper: Keeper | undefined;
  /** The revision of the last successful write. */
  #revision = 0n;
  #isTaken = false;
  #closing: Promise<void> | undefined;

  constructor(
    private readonly transport: Transport,
    private readonly path: string,
    private readonly body: Uint8Array,
    private readonly ttlMs: number,
  ) {}

  async start(signal: AbortSignal | undefined): Promise<void> {
    // Without the permission to read, the client would never notice a deletion.
    await send(this.transport, { signal, method: "GET", path: this.path }).catch(
      (error: unknown) => {
        if (!hasCode(error, "key-not-found")) throw error;
      },
    );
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
      const put = { ...waiting, method: "PUT", path, query: { lease: lease.id }, body };
      const answer = await send(transport, put);
      this.#revision = BigInt((answer.json() as { revision: Integer }).revision);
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
        if (this.#keeper?.lost.aborted || (await this.#needsRepair(waiting)))
          await this.#write(waiting);
      } catch (error) {
        const message = `${this.path} is not registered, and the client keeps trying.`;
        if (!waiting.signal?.aborted)
          this.transport.settings.warn(`${message} ${messageOf(error)}`);
      }
    }
  }

  /** A later write that has taken the key off the lease stays, so that two clients do not fight. */
  #needsRepair(waiting: Waiting): Promise<boolean> {
    return send(this.transport, { ...waiting, method: "GET", path: this.path }).then(
      (answer) => {
        const { modRevision, lease } = readKeyValue(answer.json() as Item);
        const isOnLease = lease === this.#keeper?.lease.id;
        const isTaken = modRevision > this.#revision && !isOnLease;
        if (isTaken && !this.#isTaken) {
          const advice = "Give each instance its own key.";
          this.transport.settings.warn(`Another client has written ${this.path}. ${advice}`);
        }
        this.#isTaken = isTaken;
        return modRevision < this.#revision || (modRevision > this.#revision && isOnLease);
      },
      (error: unknown) => hasCode(error, "key-not-found"),
    );
  }
}
