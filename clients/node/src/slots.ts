import { sleep, type Waiting } from "./signals.js";

/** A semaphore that serves its callers in order. */
export class Slots {
  readonly #queue = new Set<() => void>();
  #taken = 0;

  constructor(private readonly count: number) {}

  get idle(): boolean {
    return this.#taken === 0;
  }

  tryTake(): boolean {
    if (this.#taken === this.count) return false;
    this.#taken++;
    return true;
  }

  /** Returns false if the time or the signal ends the wait. */
  async take(ms: number, waiting: Waiting): Promise<boolean> {
    if (this.tryTake()) return true;
    let wake!: () => void;
    await sleep(ms, waiting, new Promise<void>((resolve) => this.#queue.add((wake = resolve))));
    return !this.#queue.delete(wake);
  }

  give(): void {
    const [next] = this.#queue;
    if (next) {
      this.#queue.delete(next);
      next();
    } else {
      this.#taken--;
    }
  }
}
