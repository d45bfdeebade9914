import type { Request } from "./call.js";
import { escapeName } from "./encoding.js";
import type { Lease } from "./lease.js";

const WORDS = {
  lock: { acquire: "acquire", release: "release", noun: "The lock" },
  semaphore: { acquire: "acquire", release: "release", noun: "The permit of" },
  election: { acquire: "campaign", release: "resign", noun: "The leadership of" },
};

/** The object of a grant. It builds the requests that concern the grant. */
export class Target {
  readonly subject: string;
  readonly path: string;
  readonly acquirePath: string;

  constructor(
    private readonly kind: keyof typeof WORDS,
    private readonly name: string,
    readonly fields: Record<string, unknown>,
  ) {
    if (!name) throw new TypeError("The name is empty. Give 1 to 1,024 bytes.");
    this.path = `/v1/${kind}s/${escapeName(name)}`;
    this.acquirePath = `${this.path}:${WORDS[kind].acquire}`;
    this.subject = `${WORDS[kind].noun} ${JSON.stringify(name)}`;
  }

  /** Renews the grant itself, because its lease can outlive a forced release. */
  renewal(lease: string): Request {
    return this.#upkeep("renew", lease);
  }

  release(lease: string): Request {
    return this.#upkeep(WORDS[this.kind].release, lease);
  }

  /** Returns the value for If-Lock. An older node would ignore If-Leader, but it refuses a kind. */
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
