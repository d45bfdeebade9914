import { randomUUID } from "node:crypto";
import { validateHeaderName, validateHeaderValue } from "node:http";
import {
  Attempt,
  ForeignResponse,
  hasMissedDeadline,
  Untrusted,
  type Answer,
  type Message,
} from "./attempt.js";
import { isData, toBytes } from "./encoding.js";
import { amend, LockstepError, messageOf, throwIfStopped, type Outcome } from "./errors.js";
import { toJson } from "./json.js";
import { describeRoute, type Route } from "./routes.js";
import { jitter, Scope, sleep, type Waiting } from "./signals.js";
import type { Slots } from "./slots.js";
import { CALLS_MAX, type Transport } from "./transport.js";
import type { RequestOptions } from "./types.js";

export const ATTEMPT_MIN_MS = 100;
const ATTEMPT_MAX_MS = 60_000;
/** The cluster keeps a stored answer for this long. */
const ANSWER_AGE_MIN_MS = 60_000;
const LOGIN_RETRIES = 4;
/** A retry with a key gets these statuses only as the stored answer to the first attempt. */
const STORED_REFUSALS = [404, 409, 410, 412, 423];

export interface Request extends RequestOptions, Waiting {
  method: string;
  path: string;
  /** A second application does no harm, so the write needs no key. */
  repeatable?: boolean;
  /** Both also run on a closed client. Renewals and releases have slots of their own. */
  purpose?: "upkeep" | "clean-up";
  /** The renewer sends it. A hedge runs beside an unanswered renewal, and has one attempt. */
  renewal?: "regular" | "hedge";
  /** Replaces the timeouts of both the call and an attempt. */
  limitMs?: number;
  /** The deadline of the grant that it releases. */
  grantEnd?: number;
  stream?: boolean;
}

export function send(transport: Transport, request: Request): Promise<Answer> {
  return new Call(transport, request).run();
}

/** Repeats a request until it succeeds, the cluster refuses it, or its time is over. */
export class Call {
  readonly #message: Message;
  readonly #timeoutMs: number;
  readonly #end: number;
  readonly #firstCluster: string;
  readonly #failures = new Map<string, unknown>();
  #lastRefusal: LockstepError | undefined;
  #route: Route;
  #maybeApplied = false;
  #metPlainPort = false;
  #hasQueued = false;
  #moves = 0;
  #logins = 0;

  constructor(
    private readonly transport: Transport,
    private readonly request: Request,
  ) {
    transport.followTestNode();
    this.#message = encode(request);
    this.#timeoutMs = request.limitMs ?? transport.settings.timeoutMs;
    this.#end = transport.now() + this.#timeoutMs + this.#message.waitMs;
    this.#firstCluster = transport.cluster.id;
    this.#route = transport.routes.current;
  }

  get key(): string {
    return this.#message.headers["idempotency-key"] ?? "";
  }

  /** The outcome of the attempts that have failed. */
  get outcome(): Outcome {
    return this.#maybeApplied && this.#isWrite ? "unknown" : "not_applied";
  }

  get #isWrite(): boolean {
    return !["GET", "HEAD"].includes(this.request.method);
  }

  async run(): Promise<Answer> {
    const { transport, request } = this;
    const closed = request.purpose ? undefined : transport.closed;
    const scope = request.signal && new Scope(request.signal, closed);
    this.#message.signal = scope?.signal ?? closed;
    try {
      if (request.waitMs) return await this.#runWithKey();
      const slots = this.#slots;
      if (!slots.tryTake()) await this.#queue(slots);
      this.#route = (request.renewal && transport.routes.renewalRoute) ?? transport.routes.current;
      // A hedge needs a connection that has just worked, or a new one.
      if (request.renewal === "hedge")
        transport.pool.closeStale(this.#route, this.#timeoutMs / 2, false);
      return await this.#runWithKey().finally(() => slots.give());
    } finally {
      scope?.end();
    }
  }

  get #slots(): Slots {
    const { transport, request } = this;
    if (request.renewal) return transport.renewals;
    return request.purpose === "upkeep" ? transport.upkeep : transport.calls;
  }

  async #queue(slots: Slots): Promise<void> {
    const served = this.transport.servedCalls;
    this.#hasQueued = true;
    if (!(await slots.take(this.#timeoutMs, this.#message))) this.#giveUp();
    this.#message.hasQueuedForLoad = this.transport.servedCalls !== served;
  }

  async #runWithKey(): Promise<Answer> {
    if (this.key || this.request.repeatable || !this.#isWrite) return this.#retry();
    const session = this.transport.sessions.pop() ?? { id: randomUUID(), number: 0 };
    this.#message.headers["idempotency-key"] = `lockstep-session:${session.id}:${++session.number}`;
    let answer;
    try {
      return (answer = await this.#retry());
    } finally {
      // Otherwise the clean-up may still need the stored answer.
      if (answer ?? !this.#maybeApplied) this.transport.sessions.push(session);
    }
  }

  async #retry(): Promise<Answer> {
    const { transport } = this;
    const message = this.#message;
    for (let end = this.#end; !message.signal?.aborted;) {
      const now = transport.now();
      if (this.key && !this.#maybeApplied)
        end = Math.min(this.#end, now + ANSWER_AGE_MIN_MS + message.waitMs);
      // An attempt without time for its response would turn a refusal into an unknown outcome.
      const lastStart = end - Math.min(this.#timeoutMs / 10, 1000);
      if (now >= lastStart) break;
      transport.refreshCredentials(this.#logins ? 0 : 1000);
      const { grantEnd = now } = this.request;
      const limit = Math.min(
        this.request.limitMs ?? this.#timeoutMs / 3,
        now < grantEnd ? (grantEnd - now) / 3 : Infinity, // This leaves time for other nodes.
        end - now,
        ATTEMPT_MAX_MS,
      );
      const attempt = new Attempt(
        transport,
        message,
        this.#route,
        Math.max(limit, ATTEMPT_MIN_MS),
        end,
      );
      try {
        const answer = await attempt.run();
        this.#served();
        return answer;
      } catch (error) {
        const pause = this.#recover(attempt, error, lastStart - transport.now());
        if (this.request.renewal === "hedge") break;
        if (pause) await sleep(Math.min(pause, lastStart - transport.now()), message);
      }
    }
    this.#giveUp();
  }

  /** Returns the pause before the next attempt, or throws if none can succeed. */
  #recover({ route, sentAt }: Attempt, error: unknown, leftMs: number): number {
    const { routes, cluster, settings } = this.transport;
    const refusal = error instanceof LockstepError ? error : undefined;
    this.#maybeApplied ||= sentAt !== undefined && refusal?.outcome !== "not_applied";
    // Otherwise callers with short deadlines would never leave a silent node.
    if (!refusal && hasMissedDeadline(this.#message)) routes.failOver(route);
    throwIfStopped(this.#message.signal, this.outcome);
    this.#failures.set(describeRoute(route), error);
    this.#metPlainPort ||= isOfPlainPort(error);
    this.#lastRefusal = refusal ?? this.#lastRefusal;
    if (!refusal || isOfOneNode(refusal)) {
      if (this.request.renewal) routes.clearRenewalRoute(route);
      this.#route = routes.failOver(route);
      if (++this.#moves % routes.count) return 0;
      if (this.#trustsNoNode) this.#giveUp();
      return this.#backoff(this.#moves / routes.count, leftMs);
    }
    // A change of nodes would evade the limit.
    if (refusal.code === "rate-limited")
      return Number(refusal.problem.retry_after_ms ?? 0) + jitter(100);
    if (refusal.status === 401 && settings.credentials.renewable && this.#logins < LOGIN_RETRIES) {
      return 200 * this.#logins++; // The file may be half written.
    }
    this.#served();
    const sameCluster = ["", cluster.id].includes(this.#firstCluster);
    if (this.key && sameCluster && STORED_REFUSALS.includes(refusal.status)) {
      this.#maybeApplied = false;
      throw refusal;
    }
    throw refusal.outcome === "applied" ? refusal : amend(refusal, { outcome: this.outcome });
  }

  /** Ignores renewals and releases, because an overloaded node may serve nothing else. */
  #served(): void {
    this.transport.logChangeOfNode(this.#route);
    if (this.#message.isUpkeep) return;
    this.transport.servedCalls++;
    this.transport.outage.end();
  }

  /** Returns the pause after a round. A long one leaves time for a last round. */
  #backoff(round: number, leftMs: number): number {
    const own = jitter(Math.min(1000, 25 * 2 ** round));
    if (this.#message.isUpkeep) return own;
    const ofOutage = this.transport.outage.pause(this.transport.now());
    return Math.max(own, Math.min(ofOutage, Math.max(1000, leftMs - 500)));
  }

  get #trustsNoNode(): boolean {
    return (
      this.#failures.size > 0 && [...this.#failures.values()].every((e) => e instanceof Untrusted)
    );
  }

  #giveUp(): never {
    throwIfStopped(this.#message.signal, this.outcome);
    const failures = [...this.#failures];
    if (this.#hasQueued && failures.length === 0) throw queueTimeout();
    const tried = failures.map(([route, error]) => `${route} (${messageOf(error)})`).join(", ");
    const message = `No node could serve the call: ${tried || "it timed out before a request"}.`;
    const details = { outcome: this.outcome, temporary: !this.#trustsNoNode };
    if (this.#lastRefusal) throw amend(this.#lastRefusal, details, message);
    const isForeign = failures.some(([, error]) => error instanceof ForeignResponse);
    let remedy = "Check the endpoints, and that the nodes run.";
    if (!details.temporary) {
      remedy = "Give the cluster's ca.crt, and use a host name of the node's certificate.";
    } else if (isForeign) {
      remedy =
        "Check that each endpoint is a Lockstep node, or a proxy that reaches one and passes the " +
        "headers Lockstep-*.";
    } else if (this.#metPlainPort) {
      remedy = "If the port has no TLS, write the endpoint with http://, which encrypts nothing.";
    }
    throw new LockstepError(
      isForeign ? "bad-response" : "unreachable",
      `${message} ${remedy}`,
      details,
    );
  }
}

function queueTimeout(): LockstepError {
  const message =
    `The call timed out in the client's queue, behind ${CALLS_MAX} calls in progress. ` +
    "Make fewer calls at once, raise the timeout, or check that the nodes respond.";
  return new LockstepError("unreachable", message, { temporary: true });
}

function isOfOneNode({ status, code }: LockstepError): boolean {
  return (
    [408, 502, 503, 504].includes(status) || ["answers-full", "too-many-connections"].includes(code)
  );
}

/** OpenSSL reports a response in plain HTTP with one of these codes. */
function isOfPlainPort(error: unknown): boolean {
  const { code = "" } = error as NodeJS.ErrnoException;
  return /^(EPROTO|ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG))$/.test(code);
}

function encode(request: Request): Message {
  const { method, path, body, background, stream, waitMs = 0 } = request;
  const query = new URLSearchParams(definedFields(request.query)).toString();
  const target = path + (query && (path.includes("?") ? "&" : "?") + query);
  const content = body === undefined ? undefined : toBytes(isData(body) ? body : toJson(body));
  const headers: Record<string, string> = {};
  if (content && !isData(body)) headers["content-type"] = "application/json";
  for (const [name, value] of definedFields({
    ...request.headers,
    "content-length": content?.length,
  })) {
    validateHeaderName(name);
    validateHeaderValue(name, value);
    headers[name.toLowerCase()] = value;
  }
  const isUpkeep = request.purpose === "upkeep";
  return { method, target, headers, content, waitMs, background, stream, isUpkeep };
}

function definedFields(fields: Request["query"] = {}): [string, string][] {
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [name, String(value)]);
}
