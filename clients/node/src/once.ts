import { checkPeriod, checkWork } from "./arguments.js";
import { duration } from "./encoding.js";
import { hasCode } from "./errors.js";
import { hold } from "./hold.js";
import { Target } from "./target.js";
import type { Transport } from "./transport.js";
import type { Claim, OnceOptions } from "./types.js";

/** Runs the work of a period. Returns false if another client runs it, or has done it. */
export async function runOnce(
  transport: Transport,
  name: string,
  options: OnceOptions,
  work: (claim: Claim) => unknown,
): Promise<boolean> {
  checkWork(work);
  const { everyMs, waitMs = 0 } = options;
  if ((everyMs === undefined) === (options.period === undefined))
    throw new TypeError("Give either everyMs or period.");
  const period = options.period ?? periodAt(Date.now(), checkPeriod("everyMs", everyMs));
  const target = new Target("once", name, { period }, everyMs ? duration(everyMs) : undefined);
  let skipped = waitMs ? ["period-done"] : ["period-done", "period-running"];
  try {
    await hold(transport, target, { ...options, waitMs }, (grant) => {
      skipped = []; // From here on, such an error is the work's own.
      return work(Object.assign(grant, { period }));
    });
    return true;
  } catch (error) {
    if (skipped.some((code) => hasCode(error, code))) return false;
    throw error;
  }
}

/** Names a period after its start in UTC, as all clients do. */
function periodAt(now: number, everyMs: number): string {
  return new Date(now - (now % everyMs)).toISOString().replace(".000Z", "Z");
}
