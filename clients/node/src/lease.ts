import type { Answer } from "./attempt.js";
import { Call, send, type Request } from "./call.js";
import { duration, escapeName, type Integer } from "./encoding.js";
import { hasCode, isTemporary, statusOf } from "./errors.js";
import { jitter, sleep, type Waiting } from "./signals.js";
import type { Transport } from "./transport.js";

/** A call waits this long for its clean-up, because the program may exit next. */
const CLEAN_UP_WAIT_MS = 2000;
/** A request that the cluster has not seen for this long no longer arrives. */
const ARRIVAL_MAX_MS = 120_000;
const CLEAN_UP = { purpose: "clean-up", repeatable: true, background: true } as const;

/** A lease, with the token of its grant and its times on the client's clock. */
export interface Lease {
  id: string;
  token: bigint;
  /** Only the response to an acquire has these two. */
  period?: string;
  due?: string;
  ttlMs: number;
  start: number;
  renewAt: number;
  doubtAt: number;
  deadline: number;
}

export interface LeaseBody {
  id: string;
  lease?: string;
  token?: Integer;
  period?: string;
  due?: string;
  waited_ms?: number;
  ttl_ms: number;
  renew_after_ms: number;
  expires_in_ms: number;
}

export function readLease(answer: Answer): Lease {
  return toLease(answer.json() as LeaseBody, answer.sentAt);
}

/** The times count from the sending, because the response may have been slow. */
export function toLease(body: LeaseBody, sentAt: number): Lease {
  const start = sentAt + (body.waited_ms ?? 0);
  return {
    id: body.lease ?? body.id,
    token: BigInt(body.token ?? 0),
    period: body.period,
    due: body.due,
    ttlMs: body.ttl_ms,
    start,
    renewAt: start + body.renew_after_ms,
    doubtAt: start + body.expires_in_ms - body.ttl_ms / 4,
    deadline: start + body.expires_in_ms,
  };
}

export function leaseRenewal(id: string): Request {
  return { method: "POST", path: `/v1/leases/${id}:renew`, repeatable: true, purpose: "upkeep" };
}

export function leaseDeletion(id: string): Request {
  return { method: "DELETE", path: `/v1/leases/${id}` };
}

/** Creates and ends the leases of one call, so that a failure leaves none behind. */
export class Leases {
  constructor(
    private readonly transport: Transport,
    private readonly ttlMs: number,
    private readonly waiting: Waiting,
  ) {}

  /** The defaults create a lease without a grant. */
  async create(
    path = "/v1/leases",
    fields = {},
    ending = leaseDeletion,
    headers = {},
  ): Promise<Lease> {
    const body = { ...fields, ttl: duration(this.ttlMs) };
    const creation = new Call(this.transport, {
      method: "POST",
      path,
      body,
      headers,
      ...this.waiting,
    });
    try {
      return readLease(await creation.run());
    } catch (error) {
      if (creation.outcome === "unknown") await this.#undo(creation.key, ending);
      throw error;
    }
  }

  /** Ends a lease or grant, in the background if necessary. It never rejects. */
  abandon(ending: Request): Promise<void> {
    return this.#cleanUp(() => send(this.transport, { ...ending, ...CLEAN_UP }));
  }

  /** It asks for the outcome, because a retry could take a grant that the call never got. */
  #undo(key: string, ending: (id: string) => Request): Promise<void> {
    const question = { method: "GET", path: `/v1/requests/${escapeName(key)}`, ...CLEAN_UP };
    let stored: { lease?: string } | undefined;
    return this.#cleanUp(async () => {
      stored ??= (await send(this.transport, question)).json() as { lease?: string };
      if (stored.lease) await send(this.transport, { ...ending(stored.lease), ...CLEAN_UP });
    });
  }

  /** Repeats the action until the cluster decides, the lease has expired, or the client closes. */
  async #cleanUp(action: () => Promise<unknown>): Promise<void> {
    const { transport } = this;
    const arrivalEnd = transport.now() + ARRIVAL_MAX_MS;
    const mustRepeat = (error: unknown) =>
      hasCode(error, "request-not-found")
        ? transport.now() < arrivalEnd
        : (isTemporary(error) || statusOf(error) === 401) &&
          transport.now() < arrivalEnd + this.ttlMs;
    const attempt = () => action().then(() => false, mustRepeat);
    const first = attempt();
    void first.then(async (again) => {
      const waiting = { signal: transport.closed, background: true };
      while (again && (await sleep(jitter(1000), waiting))) again = await attempt();
    });
    const waitMs = Math.min(CLEAN_UP_WAIT_MS, transport.settings.timeoutMs);
    await sleep(waitMs, { background: this.waiting.background }, first);
  }
}
