import { randomInt } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { Attempt } from "./attempt.js";
import type { Route } from "./routes.js";
import type { Transport } from "./transport.js";

const PAUSE_MS = 60_000;
/** The endpoints may not include the named nodes. */
const PAUSE_AFTER_FAILURE_MS = 600_000;
const PROBE_LIMIT_MS = 2000;
const PROBE = {
  method: "GET",
  target: "/livez",
  headers: {},
  content: undefined,
  waitMs: 0,
  isUpkeep: false,
  isProbe: true,
  background: true,
};

/**
 * Takes the client to another node when a crowded one asks for that. It leaves only after the
 * other node has responded.
 */
export class Mover {
  /** A watch reconnects when this changes. */
  moves = 0;
  #allowedAt = -Infinity;

  constructor(private readonly transport: Transport) {}

  get isMovable(): boolean {
    const { settings, routes } = this.transport;
    return !settings.keepsOrder && settings.now() >= this.#allowedAt && routes.count > 1;
  }

  /** Reads the headers of a success. */
  observe(from: Route, headers: IncomingHttpHeaders): void {
    const targets = headers["lockstep-move"];
    if (typeof targets !== "string" || !this.isMovable) return;
    this.#allowedAt = this.transport.now() + PAUSE_AFTER_FAILURE_MS;
    void this.#search(from, targets.split(","), headers["lockstep-cluster"]);
  }

  async #search(from: Route, nodes: unknown[], cluster: unknown): Promise<void> {
    const { transport } = this;
    const probe = { ...PROBE, signal: transport.closed };
    const others = transport.routes.except(from);
    while (others.length > 0 && !transport.closed.aborted) {
      const route = others.splice(randomInt(others.length), 1)[0] as Route;
      const attempt = new Attempt(transport, probe, route, PROBE_LIMIT_MS, Infinity);
      const { headers } = await attempt.run().catch(() => ({ headers: undefined }));
      if (nodes.includes(headers?.["lockstep-node"]) && headers?.["lockstep-cluster"] === cluster) {
        transport.routes.current = transport.routes.renewalRoute = route;
        transport.pool.keepOnly(route);
        this.#allowedAt = transport.now() + PAUSE_MS;
        this.moves++;
        return;
      }
    }
  }
}
