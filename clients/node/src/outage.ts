import { jitter } from "./signals.js";

const PAUSE_MAX_MS = 5000;
/** After this time without a failure, the next one begins a new outage. */
const MEMORY_MS = 60_000;

/** The time for which all calls have failed. It lets the pauses grow across calls. */
export class Outage {
  #began = 0;
  #lastFault = -Infinity;

  /** Records a failure, and returns a random pause of up to a quarter of the outage. */
  pause(now: number): number {
    if (now - this.#lastFault > MEMORY_MS) this.#began = now;
    this.#lastFault = now;
    return jitter(Math.min((now - this.#began) / 4, PAUSE_MAX_MS));
  }

  end(): void {
    this.#lastFault = -Infinity;
  }
}
