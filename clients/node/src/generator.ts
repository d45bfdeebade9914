import { checkOptions } from "./arguments.js";
import { send } from "./call.js";
import { escapeName } from "./encoding.js";
import { hasCode, throwIfStopped } from "./errors.js";
import { sleep } from "./signals.js";
import type { Transport } from "./transport.js";
import type { CallOptions, IdGenerator } from "./types.js";

const BLOCK_SIZE_MAX = 1_000_000;
const CONFIRM_AFTER_MS = 10_000;
const UNCONFIRMED_MAX_MS = 30_000;
const PAUSE_AFTER_FAILURE_MS = 1000;

interface Block {
  next: bigint;
  left: number;
}

interface Failure {
  error: unknown;
}

/** Serves ids from two blocks. One fetch runs at a time, so the blocks arrive in order. */
export class BlockGenerator implements IdGenerator {
  readonly #transport: Transport;
  readonly #path: string;
  readonly #blockSize: number;
  /** It is smaller after a whole block did not fit. */
  #nextSize: number;
  /** None of them is empty. */
  #blocks: Block[] = [];
  #cluster = "";
  /** The cluster still served the sequence after this time. */
  #confirmedAt = -Infinity;
  #pausedUntil = -Infinity;
  #running: Promise<Failure | undefined> | undefined;

  constructor(transport: Transport, sequence: string, blockSize = 1000) {
    if (!Number.isInteger(blockSize) || blockSize < 1 || blockSize > BLOCK_SIZE_MAX)
      throw new RangeError(
        `blockSize is ${blockSize}. Give an integer from 1 to ${BLOCK_SIZE_MAX}.`,
      );
    this.#transport = transport;
    this.#path = `/v1/ids/${escapeName(sequence)}:next`;
    this.#blockSize = this.#nextSize = blockSize;
  }

  async next(options: CallOptions = {}): Promise<bigint> {
    checkOptions(options, ["signal"]);
    let failure: Failure | undefined;
    for (;;) {
      throwIfStopped(this.#transport.closed, "not_applied");
      throwIfStopped(options.signal, "not_applied");
      const id = this.#take();
      if (id !== undefined) return id;
      if (failure) throw failure.error;
      const awaited = this.#fetch();
      // Unlike the fetch, this wait keeps the process alive.
      if (await sleep(Infinity, options, awaited)) failure = await awaited;
    }
  }

  #take(): bigint | undefined {
    this.#transport.followTestNode();
    this.#keepOnlyBlocksOf(this.#transport.cluster.id);
    const now = this.#transport.now();
    const age = now - this.#confirmedAt;
    const block = this.#blocks[0];
    if (!block || age >= UNCONFIRMED_MAX_MS) return undefined;
    if (--block.left === 0) this.#blocks.shift();
    if ((this.#needsBlock || age >= CONFIRM_AFTER_MS) && now >= this.#pausedUntil)
      void this.#fetch();
    return block.next++;
  }

  get #needsBlock(): boolean {
    return this.#blocks.length < 2 && (this.#blocks[0]?.left ?? 0) <= this.#blockSize / 2;
  }

  #keepOnlyBlocksOf(cluster: string): void {
    if (cluster !== this.#cluster) [this.#blocks, this.#cluster] = [[], cluster];
  }

  /** Starts a fetch unless one runs. No caller's signal ends it, and it never rejects. */
  #fetch(): Promise<Failure | undefined> {
    return (this.#running ??= this.#run(this.#needsBlock));
  }

  /** Takes a block, or only confirms the cluster with an id that it discards. */
  async #run(takesBlock: boolean): Promise<Failure | undefined> {
    const startedAt = this.#transport.now();
    try {
      const { block, cluster } = await this.#request(takesBlock ? this.#nextSize : 1);
      this.#keepOnlyBlocksOf(cluster);
      this.#confirmedAt = startedAt;
      if (takesBlock) {
        this.#blocks.push(block);
        this.#nextSize = this.#blockSize;
      }
      return undefined;
    } catch (error) {
      this.#pausedUntil = this.#transport.now() + PAUSE_AFTER_FAILURE_MS;
      // The refusal also confirms the cluster, so the last ids in memory stay usable.
      if (hasCode(error, "ids-exhausted")) [this.#confirmedAt, this.#nextSize] = [startedAt, 1];
      return { error };
    } finally {
      this.#running = undefined;
    }
  }

  /** Halves the count until the ids fit below the maximum of the sequence. */
  async #request(count: number): Promise<{ block: Block; cluster: string }> {
    // A retry without a key only leaves a gap.
    const request = { method: "POST", path: this.#path, repeatable: true, background: true };
    try {
      const answer = await send(this.#transport, { ...request, query: { count } });
      const block = { next: BigInt((answer.json() as { first: string }).first), left: count };
      return { block, cluster: String(answer.headers["lockstep-cluster"] ?? "") };
    } catch (error) {
      if (count === 1 || !hasCode(error, "ids-exhausted")) throw error;
      return this.#request(Math.floor(count / 2));
    }
  }
}
