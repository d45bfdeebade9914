const TIMER_MAX_MS = 2 ** 31 - 1;

// Each signal gets one listener, because Node warns about more than ten.
const listeners = new WeakMap<AbortSignal, Listener>();

class Listener extends Set<() => void> {
  handleEvent(): void {
    this.forEach((run) => run());
  }
}

/** Runs the action when the signal aborts, or at once. The result cancels that. */
export function onAbort(signal: AbortSignal | undefined, action: () => void): () => void {
  if (signal?.aborted) action();
  if (!signal || signal.aborted) return () => undefined;
  const listener = listeners.get(signal) ?? new Listener();
  listeners.set(signal, listener);
  if (listener.size === 0) signal.addEventListener("abort", listener, { once: true });
  listener.add(action);
  return () => {
    listener.delete(action);
    // Node keeps a signal of `AbortSignal.any` or `timeout` in memory while it has a listener.
    if (listener.size === 0) signal.removeEventListener("abort", listener);
  };
}

/** Aborts with any of its parents. Unlike `AbortSignal.any`, it leaves nothing in them at `end`. */
export class Scope extends AbortController {
  readonly #links: (() => void)[];

  constructor(...parents: (AbortSignal | undefined)[]) {
    super();
    this.#links = parents.map((parent) => onAbort(parent, () => this.abort(parent?.reason)));
  }

  end(): void {
    for (const unlink of this.#links) unlink();
  }
}

/** Records whether anybody has found a signal aborted. */
export class WatchedStop {
  wasSeen = false;

  constructor(readonly signal: AbortSignal) {
    Object.defineProperty(signal, "aborted", {
      configurable: true,
      get: () => {
        const isAborted = Reflect.get(AbortSignal.prototype, "aborted", signal);
        this.wasSeen ||= isAborted;
        return isAborted;
      },
    });
  }
}

export function hasTimedOut(signal: AbortSignal | undefined): boolean {
  return (signal?.reason as Partial<Error> | undefined)?.name === "TimeoutError";
}

export interface Waiting {
  signal?: AbortSignal;
  /** The wait does not keep the process alive. */
  background?: boolean;
}

/** Waits for the time, the signal or `event`. Returns false if the signal has aborted. */
export async function sleep(ms: number, waiting: Waiting = {}, event?: Promise<unknown>) {
  let timer: NodeJS.Timeout | undefined;
  let unlink: (() => void) | undefined;
  await new Promise<void>((resolve) => {
    timer = setTimeout(resolve, Math.max(0, Math.min(ms, TIMER_MAX_MS)));
    if (waiting.background) timer.unref();
    unlink = onAbort(waiting.signal, resolve);
    void event?.then(() => resolve());
  });
  clearTimeout(timer);
  unlink?.();
  return !waiting.signal?.aborted;
}

export function jitter(maxMs: number): number {
  return (maxMs * (1 + Math.random())) / 2;
}
