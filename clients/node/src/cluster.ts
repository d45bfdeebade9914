import type { IncomingHttpHeaders } from "node:http";

/** Keeps a client from returning to a cluster that a restore or a recovery has replaced. */
export class KnownCluster {
  id = "";
  #epoch = 0;
  readonly #replaced = new Set<string>();

  /** Returns whether the client may believe a response. */
  accept(headers: IncomingHttpHeaders): boolean {
    const id = String(headers["lockstep-cluster"] ?? this.id);
    const epoch = Number(headers["lockstep-epoch"] ?? 0); // A starting node omits it.
    if (id !== this.id) {
      if (this.#replaced.has(id) || succeeds(this.id, id)) return false;
      if (epoch > this.#epoch || succeeds(id, this.id)) this.#replaced.add(this.id);
    }
    this.#epoch = id === this.id ? Math.max(epoch, this.#epoch) : epoch;
    this.id = id;
    return true;
  }
}

/** The id of a successor ends as that of its predecessor begins. */
function succeeds(later: string, earlier: string): boolean {
  return later.length === 32 && later.slice(16) === earlier.slice(0, 16);
}
