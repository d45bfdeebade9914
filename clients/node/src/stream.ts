import type { IncomingMessage } from "node:http";
import type { Answer } from "./attempt.js";
import { send, type Request } from "./call.js";
import type { Integer, Item } from "./encoding.js";
import { isTemporary, messageOf, statusOf } from "./errors.js";
import { parseFields } from "./json.js";
import { jitter, onAbort, Scope, sleep } from "./signals.js";
import type { Transport } from "./transport.js";

/** A node that is in contact with the majority sends a frame at least every 5 s. */
const SILENCE_MAX_MS = 7000;
const WATCH = { method: "GET", headers: { accept: "application/x-ndjson" }, stream: true };

interface Frame {
  event?: string;
  revision?: Integer;
  items?: Item[];
  events?: Item[];
  retry_ms?: number;
}

export type Step =
  { type: "state" | "changes"; revision: bigint; items: Item[] } | { type: "reset" };

/** The progress of one connection. */
interface Reading {
  state: Item[][];
  /** The watch must leave the connection. Only a batch that runs to its end clears this. */
  isOver?: boolean;
  /** The pause before it leaves. */
  pauseMs?: number;
}

/** A watch that resumes across connections and nodes. */
export class Stream {
  /** The cluster and epoch of the revision. It is set by the first connection. */
  #origin: Request["query"];
  /** The moves of the client before the present connection. */
  #moves = 0;

  /** @param after the last revision that the program has seen. Without it, the state comes first. */
  constructor(
    private readonly transport: Transport,
    private readonly path: string,
    private readonly query: Request["query"],
    private after?: bigint,
  ) {}

  /**
   * Yields the steps that have arrived together, because each asynchronous generator that a step
   * passes costs time. The caller must finish a batch before it asks for the next.
   */
  async *batches(signal: AbortSignal | undefined): AsyncGenerator<Iterable<Step>, void> {
    const { settings, closed, outage } = this.transport;
    const scope = new Scope(signal, closed);
    try {
      for (let warned = false; ; await sleep(jitter(200), scope)) {
        try {
          yield* this.#connect(scope.signal);
          warned = false;
        } catch (error) {
          const status = statusOf(error);
          // A node may still count the previous connection, and a new token may arrive.
          const isRetryable =
            this.#origin && (status === 429 || (status === 401 && settings.credentials.renewable));
          if (status === 410 && this.after !== undefined) yield this.#reset();
          else if (!isTemporary(error) && !isRetryable) throw error;
          else if (!warned) settings.warn(`The watch ${this.path} goes on. ${messageOf(error)}`);
          warned = true;
          await sleep(outage.pause(settings.now()), scope);
        }
      }
    } finally {
      scope.end();
    }
  }

  async *#connect(signal: AbortSignal): AsyncGenerator<Iterable<Step>, void> {
    const { transport, path, after } = this;
    const start = after === undefined ? { initial: true } : { from: after + 1n, ...this.#origin };
    this.#moves = transport.mover.moves;
    const answer = await send(transport, {
      ...WATCH,
      path,
      query: { ...this.query, ...start },
      signal,
    });
    const unlink = onAbort(signal, () => answer.raw.destroy());
    try {
      if (!this.#origin && (await this.#startsInTheFuture(answer, signal))) {
        yield this.#reset();
        return;
      }
      const { "lockstep-cluster": cluster, "lockstep-epoch": epoch } = answer.headers;
      this.#origin = cluster
        ? { cluster: String(cluster), epoch: epoch?.toString() }
        : { ...this.#origin };
      yield* this.#read(answer, signal);
    } finally {
      unlink();
      answer.raw.destroy();
    }
    if (signal.aborted || this.#hasMoved) return;
    transport.pool.closeStale(answer.route, 0, transport.renewer.hasLeases);
    transport.routes.failOver(answer.route);
  }

  /**
   * Whether the program's revision is from another cluster. A node would wait for it in silence.
   * The node may only be behind, so a linearizable read decides, which needs no permission.
   */
  async #startsInTheFuture(opened: Answer, signal: AbortSignal): Promise<boolean> {
    const isBeyond = ({ headers }: Answer) =>
      this.after !== undefined && this.after > Number(headers["lockstep-revision"]);
    const read = { method: "GET", path: "/v1/auth", signal };
    return isBeyond(opened) && isBeyond(await send(this.transport, read));
  }

  /** Returns to continue on the next node. */
  async *#read({ raw }: Answer, signal: AbortSignal): AsyncGenerator<Iterable<Step>, void> {
    const reading: Reading = { state: [] };
    const mustLeave = () =>
      signal.aborted || this.#hasMoved || !this.transport.cluster.accept(raw.headers);
    for await (const lines of lineBatches(raw)) {
      yield this.#parse(lines, reading, mustLeave);
      if (reading.pauseMs !== undefined) await sleep(reading.pauseMs, { signal });
      if (reading.isOver) return;
    }
  }

  /** Reads a line only when the program asks for a step. It ignores the frames of newer versions. */
  *#parse(lines: string[], reading: Reading, mustLeave: () => boolean): Generator<Step, void> {
    const { state } = reading;
    reading.isOver = true;
    for (const line of lines) {
      if (mustLeave()) return;
      const frame: Frame = parseFields(line);
      const revision = BigInt(frame.revision ?? 0);
      switch (frame.event) {
        case "state":
          state.push(frame.items ?? []);
          break;
        case "synced":
          this.after = revision;
          yield { type: "state", revision, items: state.splice(0).flat() };
          break;
        case "change":
          this.after = revision;
          yield { type: "changes", revision, items: frame.events ?? [] };
          break;
        case "progress":
          if (this.after !== undefined && revision > this.after) this.after = revision;
          break;
        case "gap":
        case "diverged":
          yield* this.#reset();
          return;
        case "goodbye":
        case "denied": // The next request has new credentials, or gets the reason.
        case undefined:
          reading.pauseMs = frame.retry_ms ?? 0;
          return;
      }
    }
    reading.isOver = false;
  }

  get #hasMoved(): boolean {
    return this.after !== undefined && this.#moves !== this.transport.mover.moves;
  }

  *#reset(): Generator<Step, void> {
    if (this.after === undefined) return;
    this.after = undefined;
    yield { type: "reset" };
  }
}

/** Yields complete lines until the stream breaks or is silent. The program's time does not count. */
async function* lineBatches(raw: IncomingMessage): AsyncGenerator<string[], void> {
  const chunks = (raw.setEncoding("utf8") as AsyncIterable<string>)[Symbol.asyncIterator]();
  for (let rest = ""; ;) {
    const silence = setTimeout(() => raw.destroy(), SILENCE_MAX_MS);
    const chunk = await chunks.next().catch(() => undefined);
    clearTimeout(silence);
    if (!chunk || chunk.done) return;
    const parts = chunk.value.split("\n");
    parts[0] = rest + (parts[0] ?? "");
    rest = parts.pop() ?? "";
    yield parts;
  }
}
