import { checkWork } from "./arguments.js";
import { hasCode, isTemporary, messageOf } from "./errors.js";
import { enclosingGrants, hold } from "./hold.js";
import { Scope, sleep } from "./signals.js";
import type { Target } from "./target.js";
import type { Transport } from "./transport.js";
import type { GrantOptions, Work } from "./types.js";

const PAUSE_MIN_MS = 100;
const PAUSE_MAX_MS = 10_000;
const STABLE_TERM_MS = 30_000;

/** Leads one term after another, until the signal aborts or the client closes. */
export async function campaign(
  transport: Transport,
  target: Target,
  options: GrantOptions,
  work: Work<unknown>,
): Promise<void> {
  checkWork(work);
  const scope = new Scope(options.signal, transport.closed);
  try {
    for (let pause = PAUSE_MIN_MS; ; pause = Math.min(2 * pause, PAUSE_MAX_MS)) {
      let electedAt = Infinity;
      try {
        await hold(transport, target, options, (grant) => {
          electedAt = transport.now();
          return work(grant);
        });
        pause = PAUSE_MIN_MS;
      } catch (error) {
        if (scope.signal.aborted) return;
        for (const outer of enclosingGrants(transport)) outer.lost.throwIfAborted();
        const isDoubt = hasCode(error, "grant-in-doubt") || hasCode(error, "grant-lost");
        if (electedAt === Infinity && !isTemporary(error) && !isDoubt) throw error;
        if (transport.now() - electedAt >= STABLE_TERM_MS) pause = PAUSE_MIN_MS;
        transport.settings.warn(
          `${target.subject} has failed, and the campaign goes on. ${messageOf(error)}`,
        );
      }
      if (!(await sleep(pause, scope))) return;
    }
  } finally {
    scope.end();
  }
}
