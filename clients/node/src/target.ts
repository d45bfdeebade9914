import type { Request } from "./call.js";
import { escapeName } from "./encoding.js";
import { leaseDeletion, leaseRenewal, type Lease } from "./lease.js";

const WORDS = {
  lock: { acquire: "acquire", release: "release", noun: "The lock" },
  semaphore: { acquire: "acquire", release: "release", noun: "The permit of" },
  election: { acquire: "campaign", release: "resign", noun: "The leadership of" },
  once: { acquire: "claim", release: "done", noun: "The claim of" },
};

/** The object of a grant. It builds the requests that concern the grant. */
export class Target {
  readonly subject: string;
  readonly path: string;
  readonly acquirePath: string;
  readonly isClaim: boolean;

  constructor(
    readonly kind: keyof typeof WORDS,
    private readonly name: string,
    readonly fields: Record<string, unknown>,
    /** The value of Lockstep-Job. */
    readonly job?: string,
    /** The value of Lockstep-Period-Length, if this host's clock has selected the period. */
    readonly periodLength?: string,
  ) {
    if (!name) throw new TypeError("The name is empty. Give 1 to 1,024 bytes.");
    this.isClaim = kind === "once";
    this.path = `/v1/${kind}${this.isClaim ? "" : "s"}/${escapeName(name)}`;
    this.acquirePath = fields.names ? "/v1/locks:acquire" : `${this.path}:${WORDS[kind].acquire}`;
    this.subject = `${WORDS[kind].noun} ${JSON.stringify(name)}`;
  }

  /** Renews the grant itself, because its lease can outlive a forced release. */
  renewal(lease: string): Request {
    return this.isClaim ? leaseRenewal(lease) : this.#upkeep("renew", lease);
  }

  release(lease: string): Request {
    if (this.isClaim) return { ...leaseDeletion(lease), repeatable: true, purpose: "upkeep" };
    return this.#upkeep(WORDS[this.kind].release, lease);
  }

  /** Ends the grant after its work. Only a success completes a period. */
  ending({ lease, token }: { lease: string; token: bigint }, result?: string): Request {
    if (result === undefined) return this.release(lease);
    return this.isClaim && result === "success"
      ? { ...this.#upkeep(WORDS.once.release, lease), body: { token } }
      : { ...this.release(lease), headers: { "lockstep-result": result } };
  }

  /** Returns the value for If-Lock. */
  guard({ id, token }: Lease): string {
    const sharesToken = this.kind === "semaphore" || this.fields.mode === "shared";
    const kind = this.kind === "lock" ? "" : `;kind=${this.kind}`;
    return `${escapeName(this.name)};token=${token}${sharesToken ? `;lease=${id}` : ""}${kind}`;
  }

  #upkeep(verb: string, lease: string): Request {
    const path = `${this.path}:${verb}`;
    return { method: "POST", path, body: { lease }, repeatable: true, purpose: "upkeep" };
  }
}
