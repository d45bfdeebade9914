import type * as http from "node:http";
import type { TLSSocket } from "node:tls";
import { duration } from "./encoding.js";
import { LockstepError, messageOf, type Outcome } from "./errors.js";
import { parseFields, parseJson } from "./json.js";
import type { Connection } from "./pool.js";
import type { Route } from "./routes.js";
import { hasTimedOut, onAbort, type Waiting } from "./signals.js";
import type { Transport } from "./transport.js";
import type { ApiResponse } from "./types.js";

const USER_AGENT = "lockstep-node/0.11.0";
const PROBLEM_BYTES_MAX = 1 << 20;
/** The client gives up a little later than the node, so that the node's reason arrives. */
const GRACE_MS = 100;

export class ForeignResponse extends Error {}
export class Untrusted extends Error {}

/** A request as each of its attempts sends it. */
export interface Message extends Waiting {
  method: string;
  target: string;
  headers: Record<string, string>;
  content: Uint8Array | undefined;
  waitMs: number;
  /** The caller reads the body of a success. */
  stream?: boolean;
  /** It may use the connection that is reserved for renewals and releases. */
  isUpkeep: boolean;
  /** Its success moves no other call to its route. */
  isProbe?: boolean;
  /** It has queued in the client while a node served other calls. */
  hasQueuedForLoad?: boolean;
}

/**
 * Whether the caller's deadline has ended a request that should be short. If the call has spent its
 * time behind calls that a node has served, that node is not at fault.
 */
export function hasMissedDeadline({ waitMs, signal, hasQueuedForLoad }: Message): boolean {
  return !waitMs && !hasQueuedForLoad && hasTimedOut(signal);
}

export interface Answer extends ApiResponse {
  sentAt: number;
  route: Route;
  raw: http.IncomingMessage;
}

/** Sends a request once. One deadline covers the look-up, the connection, TLS and the response. */
export class Attempt {
  /** Is set once the request may have reached a node. */
  sentAt: number | undefined;
  readonly #end: number;
  readonly #connectEnd: number;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly transport: Transport,
    private readonly message: Message,
    public route: Route,
    private readonly limitMs: number,
    callEnd: number,
  ) {
    const start = transport.now() + GRACE_MS;
    this.#end = Math.min(start + limitMs + message.waitMs, callEnd);
    // Addresses that accept no connection must leave time for the last one.
    const share = transport.settings.timeoutMs / transport.routes.count;
    this.#connectEnd = Math.min(start + Math.min(limitMs, share), callEnd);
  }

  /** Throws a LockstepError if a node has refused the request, and otherwise another error. */
  async run(): Promise<Answer> {
    const { transport, message } = this;
    const route = await transport.routes.resolve(
      this.route,
      this.#connectEnd - transport.now(),
      message,
    );
    this.route = route;
    const { moves } = transport.mover;
    const [raw, body] = await this.#exchange();
    const { headers, statusCode: status = 0 } = raw;
    if (!transport.cluster.accept(headers)) {
      raw.destroy();
      throw new Error("a restore or a recovery has replaced its cluster");
    }
    if (!isSuccess(raw)) throw readRefusal(status, headers, body.toString());
    if (!message.stream && !message.isProbe && moves === transport.mover.moves)
      transport.routes.renewalRoute = route;
    transport.mover.observe(route, headers);
    const json = () => parseJson(body.toString());
    return { status, headers, body, json, raw, route, sentAt: this.sentAt ?? -Infinity };
  }

  get #mustLeaveReserved(): boolean {
    return !this.message.isUpkeep && this.transport.renewer.hasLeases;
  }

  async #exchange(): Promise<[http.IncomingMessage, Buffer]> {
    const { signal, stream } = this.message;
    const { pool } = this.transport;
    const began = performance.now();
    const connection = pool.take(this.route, this.#mustLeaveReserved);
    const request = this.#open(connection);
    const response = new Promise<http.IncomingMessage>((resolve, reject) => {
      request.on("response", resolve).on("error", reject);
    });
    const unlink = onAbort(signal, () => request.destroy(new Error("cancelled")));
    this.#limit(request, this.#connectEnd);
    try {
      const raw = await response;
      if (stream && isSuccess(raw)) {
        raw.once("close", () => connection.close());
        return [raw, Buffer.alloc(0)];
      }
      const body = await readBody(raw);
      pool.giveBack(connection);
      return [raw, body];
    } catch (error) {
      if (this.sentAt !== undefined && (!signal?.aborted || hasMissedDeadline(this.message)))
        pool.closeStale(this.route, performance.now() - began, this.#mustLeaveReserved);
      throw (request.socket as TLSSocket | null)?.authorizationError
        ? new Untrusted(messageOf(error))
        : error;
    } finally {
      clearTimeout(this.#timer);
      unlink();
    }
  }

  #open(connection: Connection): http.ClientRequest {
    const { transport, message, route } = this;
    const { token } = transport.settings.credentials;
    const request = connection.request({
      method: message.method,
      path: message.target, // `URL` and `fetch` would turn the key "a/../b" into "b".
      headers: {
        ...message.headers,
        host: route.endpoint.url.host,
        "user-agent": USER_AGENT,
        "request-timeout": duration(this.limitMs),
        ...(transport.mover.isMovable && { "lockstep-movable": "true" }),
        ...(token && { authorization: `Bearer ${token}` }),
        ...(transport.closed.aborted && { connection: "close" }),
      },
    });
    return request.on("socket", (socket) => {
      if (message.background) socket.unref();
      if (socket.connecting && connection.owns(socket))
        socket.once(connection.secure ? "secureConnect" : "connect", () => this.#send(request));
      else this.#send(request);
    });
  }

  #send(request: http.ClientRequest): void {
    const now = this.transport.now();
    // After a blocked event loop, the connection can come before the overdue timer.
    if (now >= this.#end) request.destroy(new Error("timed out"));
    if (request.destroyed) return;
    this.sentAt = now;
    this.#limit(request, this.#end);
    request.end(this.message.content);
  }

  #limit(request: http.ClientRequest, end: number): void {
    clearTimeout(this.#timer);
    const left = Math.max(0, end - this.transport.now());
    this.#timer = setTimeout(() => request.destroy(new Error("timed out")), left).unref();
  }
}

function isSuccess({ statusCode = 0, headers }: http.IncomingMessage): boolean {
  return statusCode < 400 && "lockstep-node" in headers;
}

/** It uses events, because an asynchronous iterator is slow to set up. */
function readBody(raw: http.IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let room = isSuccess(raw) ? Infinity : PROBLEM_BYTES_MAX;
  return new Promise((resolve, reject) => {
    const finish = () => resolve(Buffer.concat(chunks));
    const failIfCut = () => {
      if (!raw.readableEnded) reject(raw.errored ?? new Error("Premature close"));
    };
    if (raw.destroyed) failIfCut();
    raw.on("end", finish).on("error", reject).on("close", failIfCut);
    raw.on("data", (chunk: Buffer) => {
      chunks.push(chunk);
      if ((room -= chunk.length) >= 0) return;
      finish();
      raw.destroy();
    });
  });
}

function readRefusal(status: number, headers: http.IncomingHttpHeaders, body: string): Error {
  const problem = parseFields(body);
  const { code, outcome } = problem;
  if (status < 400 || typeof code !== "string" || !(outcome ?? headers["lockstep-node"])) {
    return new ForeignResponse(`status ${status}, not from Lockstep`);
  }
  return new LockstepError(code, String(problem.detail ?? problem.title), {
    outcome: (outcome ?? "unknown") as Outcome,
    status,
    problem,
  });
}
