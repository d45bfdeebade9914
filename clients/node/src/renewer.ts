import type { Answer } from "./attempt.js";
import { ATTEMPT_MIN_MS, send, type Request } from "./call.js";
import { hasCode, isTemporary, statusOf } from "./errors.js";
import type { Keeper } from "./keeper.js";
import { readLease, toLease, type LeaseBody } from "./lease.js";
import { onAbort } from "./signals.js";
import type { Transport } from "./transport.js";

/** Timers stop while the machine sleeps, so the renewer reads the clock at this interval. */
const TICK_MS = 100;
const BULK_MAX = 10_000;
const BULK_PAUSE_MS = 60_000;
const BULK = {
  method: "POST",
  path: "/v1/leases:renew",
  repeatable: true,
  purpose: "upkeep",
} as const;

type Role = NonNullable<Request["renewal"]>;

interface BulkResult extends LeaseBody {
  lost?: unknown[];
  lost_incomplete?: boolean;
  grants_held?: number;
}

/** Renews all leases and grants of a client from one timer, in bulk if several are due. */
export class Renewer {
  readonly #keepers = new Set<Keeper>();
  /** The timer keeps the process alive while this set has a keeper. */
  readonly #foreground = new Set<Keeper>();
  #timer: NodeJS.Timeout | undefined;
  #bulkAllowedAt = -Infinity;

  constructor(private readonly transport: Transport) {}

  get hasLeases(): boolean {
    return this.#keepers.size > 0;
  }

  add(keeper: Keeper): void {
    if (!this.hasLeases) this.#timer = setInterval(() => this.#tick(), TICK_MS).unref();
    this.#keepers.add(keeper);
    if (keeper.renewal.background) return;
    this.#foreground.add(keeper);
    this.#timer?.ref();
  }

  remove(keeper: Keeper): void {
    this.#keepers.delete(keeper);
    this.#foreground.delete(keeper);
    if (this.#foreground.size === 0) this.#timer?.unref();
    if (!this.hasLeases) clearInterval(this.#timer);
  }

  #tick(): void {
    for (const keeper of this.#keepers) keeper.tick();
    const keepers = [...this.#keepers];
    const now = this.transport.now();
    const size = now >= this.#bulkAllowedAt ? BULK_MAX : 1;
    const early = size > 1 && keepers.some((keeper) => keeper.isDue(now));
    const due = keepers.filter((keeper) => keeper.beginRenewal(now, early));
    while (due.length > 0) void this.#renew(due.splice(0, size), "regular");
    // A single endpoint may be a balancer that picks a dead node, so hedge unanswered renewals.
    if (this.transport.settings.endpoints.length > 1) return;
    const unanswered = keepers.filter((keeper) => keeper.beginHedge(now));
    // Without bulk renewal, many hedges would use up the concurrent requests that renewals need.
    if (unanswered.length <= size) void this.#renew(unanswered, "hedge");
  }

  async #renew(batch: Keeper[], role: Role): Promise<void> {
    const rest = batch.length > 1 ? await this.#renewInBulk(batch, role) : batch;
    if (rest.length > 1 && role === "hedge") return;
    for (const keeper of rest) {
      void this.#send(keeper.renewal, [keeper], role)
        .then(readLease)
        .then(
          (lease) => keeper.renewed(lease, role),
          (error: unknown) => keeper.failed(error, role),
        );
    }
  }

  /** Returns the keepers that need a single renewal. */
  async #renewInBulk(batch: Keeper[], role: Role): Promise<Keeper[]> {
    try {
      const body = { ids: batch.map(({ lease }) => lease.id) };
      const answer = await this.#send({ ...BULK, body, background: true }, batch, role);
      const { results } = answer.json() as { results: BulkResult[] };
      return batch.filter((keeper, i) => {
        const result = results[i];
        if (!result?.expires_in_ms || (keeper.hasGrant && !confirmsGrant(result))) return true;
        keeper.renewed(toLease(result, answer.sentAt), role);
        return false;
      });
    } catch (error) {
      const isRetryable =
        isTemporary(error) || statusOf(error) === 401 || hasCode(error, "cancelled");
      if (isRetryable && !hasCode(error, "bad-response")) {
        for (const keeper of batch) keeper.failed(error, role);
        return [];
      }
      // The user may lack the permission for leases, or a proxy may block this path.
      this.#bulkAllowedAt = this.transport.now() + BULK_PAUSE_MS;
      return batch;
    }
  }

  /** Gives up when all keepers have stopped. */
  async #send(request: Request, batch: Keeper[], renewal: Role): Promise<Answer> {
    const { transport } = this;
    // A third of the remaining time leaves time for other nodes.
    const shares = batch.map(({ remainingMs }) => remainingMs / 3);
    const limitMs = Math.max(ATTEMPT_MIN_MS, Math.min(transport.settings.timeoutMs, ...shares));
    const needed = new AbortController();
    let running = batch.length;
    const links = batch.map(({ stopped }) =>
      onAbort(stopped, () => {
        if (--running === 0) needed.abort();
      }),
    );
    try {
      return await send(transport, { ...request, limitMs, renewal, signal: needed.signal });
    } finally {
      for (const unlink of links) unlink();
    }
  }
}

/** A lease can outlive its grant, as after a forced release. */
function confirmsGrant(result: BulkResult): boolean {
  return result.lost?.length === 0 && !result.lost_incomplete && result.grants_held === 1;
}
