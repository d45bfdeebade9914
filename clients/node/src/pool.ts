// In an ES module, only the default imports show what a tracer or a mock has replaced later.
import http from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import type { Credentials } from "./credentials.js";
import { describeRoute, nameOf, type Route } from "./routes.js";

const IDLE_MAX = 64;
const SESSIONS_MAX = 100;
// The timeout closes idle sockets, which do not keep the process alive.
const AGENT = { keepAlive: true, timeout: 30_000, maxCachedSessions: 0 };

/** A resumed TLS session keeps its old certificate, so new files need new sessions. */
interface Tls {
  files: Credentials["tls"];
  sessions: Map<string, Buffer>;
}

/** Each connection has its own agent, because an agent cannot reserve one of its sockets. */
export class Connection {
  readonly key: string;
  readonly secure: boolean;
  idleSince = 0;
  /** The pool keeps this stale connection for renewals until it has a newer one. */
  suspect = false;
  readonly #agent: http.Agent;
  #socket: Socket | undefined;

  constructor(
    readonly route: Route,
    readonly tls: Tls,
  ) {
    this.key = describeRoute(route);
    this.secure = route.endpoint.url.protocol === "https:";
    this.#agent = this.secure ? new https.Agent(AGENT) : new http.Agent(AGENT);
  }

  get isOpen(): boolean {
    return this.#socket?.writable === true;
  }

  request(message: http.RequestOptions): http.ClientRequest {
    const { route, tls } = this;
    const options = {
      ...message,
      host: route.address,
      port: route.endpoint.url.port,
      agent: this.#agent,
    };
    const security = {
      ...tls.files,
      servername: nameOf(route) ?? "",
      session: tls.sessions.get(this.key),
    };
    const request = this.secure
      ? https.request({ ...options, ...security })
      : http.request(options);
    return request.on("socket", (socket) => this.#adopt(socket));
  }

  /** Whether the agent opened the socket. A mock such as nock connects only after the request. */
  owns(socket: Socket): boolean {
    return Object.values(this.#agent.sockets).some((sockets) => sockets?.includes(socket));
  }

  close(): void {
    this.#agent.destroy();
  }

  #adopt(socket: Socket): void {
    if (socket === this.#socket) return;
    const { sessions } = this.tls;
    this.#socket = socket
      .on("session", (session: Buffer) => {
        if (sessions.size > SESSIONS_MAX) sessions.clear();
        sessions.set(this.key, session);
      })
      .on("error", ({ code }: NodeJS.ErrnoException) => {
        if (code) sessions.delete(this.key); // The client's own timeout has no code.
      });
  }
}

/**
 * The idle connections. With `mustLeaveReserved`, a call leaves the newest connection of each route
 * to renewals and releases.
 */
export class Pool {
  /** The newest first. */
  #idle: Connection[] = [];
  #tls: Tls = { files: {}, sessions: new Map() };
  #closed = false;

  constructor(private readonly credentials: Credentials) {}

  take(route: Route, mustLeaveReserved: boolean): Connection {
    const files = this.credentials.tls;
    if (files !== this.#tls.files) this.#tls = { files, sessions: new Map() };
    this.#discard(({ isOpen, tls }) => !isOpen || tls !== this.#tls);
    const found = this.#idleAt(describeRoute(route))[mustLeaveReserved ? 1 : 0];
    if (!found) return new Connection(route, this.#tls);
    this.#idle.splice(this.#idle.indexOf(found), 1);
    return found;
  }

  /** Takes back a connection that has responded. */
  giveBack(given: Connection): void {
    if (this.#closed || !given.isOpen || this.#idleAt(given.key).length >= IDLE_MAX) {
      given.close();
      return;
    }
    this.#discard(({ suspect, key }) => suspect && key === given.key);
    given.idleSince = performance.now();
    given.suspect = false;
    this.#idle.unshift(given);
  }

  /**
   * Closes the idle connections to the endpoint that have not responded in the last `ms`, because a
   * balancer that drops one connection has often dropped them all.
   */
  closeStale({ endpoint }: Route, ms: number, mustLeaveReserved: boolean): void {
    this.#discard(({ isOpen }) => !isOpen);
    this.#discard((connection) => {
      if (connection.route.endpoint !== endpoint) return false;
      connection.suspect ||= connection.idleSince <= performance.now() - ms;
      return (
        connection.suspect && !(mustLeaveReserved && connection === this.#idleAt(connection.key)[0])
      );
    });
  }

  keepOnly(route: Route): void {
    this.#discard(({ key }) => key !== describeRoute(route));
  }

  close(): void {
    this.#closed = true;
    this.#discard(() => true);
  }

  #idleAt(key: string): Connection[] {
    return this.#idle.filter((connection) => connection.key === key);
  }

  #discard(isUnwanted: (connection: Connection) => boolean): void {
    const unwanted = this.#idle.filter(isUnwanted);
    this.#idle = this.#idle.filter((connection) => !unwanted.includes(connection));
    for (const connection of unwanted) connection.close();
  }
}
