import { KnownCluster } from "./cluster.js";
import { closedError, messageOf } from "./errors.js";
import { Mover } from "./mover.js";
import { Outage } from "./outage.js";
import { Pool } from "./pool.js";
import { Renewer } from "./renewer.js";
import { describeRoute, Routes, type Route } from "./routes.js";
import { readSettings, type Settings } from "./settings.js";
import { Slots } from "./slots.js";
import { testNodes } from "./test-nodes.js";

export const CALLS_MAX = 64;
const POLLS_MAX = 128;
const NEW_POLLS_MAX = 64;

/** The state that all calls of one client share. */
export class Transport {
  routes: Routes;
  cluster = new KnownCluster();
  pool: Pool;
  readonly outage = new Outage();
  readonly mover: Mover = new Mover(this);
  readonly renewer: Renewer = new Renewer(this);
  // Each kind of request has its own slots, so a renewal never queues behind a call.
  readonly calls = new Slots(CALLS_MAX);
  readonly renewals = new Slots(CALLS_MAX);
  readonly upkeep = new Slots(CALLS_MAX);
  readonly polls = new Slots(POLLS_MAX);
  /** New waits have further slots, so that standbys do not slow a lock that changes hands often. */
  readonly newPolls = new Slots(NEW_POLLS_MAX);
  /** The callers that wait for each path. */
  readonly lines = new Map<string, Slots>();
  /** The calls that wait for, hold or release a grant. */
  readonly holds = new Set<Promise<unknown>>();
  /** The idle sources of idempotency keys. The cluster stores only the last answer of each. */
  readonly sessions: { id: string; number: number }[] = [];
  readonly #open = new AbortController();
  readonly closed: AbortSignal = this.#open.signal;
  /** Counts all but renewals and releases. */
  servedCalls = 0;
  #credentialsReadAt: number;
  #lastRoute: Route | undefined;

  #testNode: string | undefined;

  constructor(public settings: Settings) {
    this.routes = new Routes(settings);
    this.pool = new Pool(settings.credentials);
    this.#credentialsReadAt = this.now();
  }

  /** Moves a client without `endpoints` to the latest test node, for the rest of its life. */
  followTestNode(): void {
    const url = testNodes.at(-1);
    if (!url || url === this.#testNode || !this.settings.isAmbient || this.closed.aborted) return;
    // Grants and waits stay on an earlier test node that still runs.
    if (this.holds.size > 0 && testNodes.includes(this.#testNode ?? "")) return;
    const { endpoints, credentials } = readSettings({
      endpoints: url,
      certificates: "",
      token: "",
      tokenFile: "",
    });
    this.pool.close();
    this.settings = { ...this.settings, endpoints, credentials };
    [this.routes, this.pool, this.cluster] = [
      new Routes(this.settings),
      new Pool(credentials),
      new KnownCluster(),
    ];
    [this.#testNode, this.#lastRoute] = [url, undefined];
  }

  now(): number {
    return this.settings.now();
  }

  refreshCredentials(maxAgeMs: number): void {
    if (this.now() - this.#credentialsReadAt < maxAgeMs) return;
    this.#credentialsReadAt = this.now();
    try {
      this.settings.credentials.read();
    } catch (error) {
      this.settings.warn(`The client keeps its last credentials. ${messageOf(error)}`);
    }
  }

  logChangeOfNode(served: Route): void {
    // A late response says nothing about the next call.
    if (served.endpoint !== this.routes.current.endpoint) return;
    if (this.#lastRoute && this.#lastRoute.endpoint !== served.endpoint)
      this.settings.warn(`The client now uses the node ${describeRoute(served)}.`);
    this.#lastRoute = served;
  }

  close(): void {
    this.#open.abort(closedError("unknown"));
    this.pool.close();
  }
}
