import { checkPeriod, checkWork } from "./arguments.js";
import { duration } from "./encoding.js";
import { hasCode } from "./errors.js";
import { detailsOf, hold } from "./hold.js";
import { scheduleFields } from "./schedule.js";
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
  const schedule = scheduleFields(options);
  if (schedule && (everyMs !== undefined || options.period !== undefined))
    throw new TypeError("cron chooses the period. Give neither everyMs nor period with it.");
  const own = schedule ? undefined : choosePeriod(options);
  const job = everyMs ? duration(everyMs) : undefined;
  const length = options.period === undefined ? job : undefined;
  const target = new Target("once", name, schedule ?? { period: own }, job, length);
  let skipped = waitMs ? ["period-done"] : ["period-done", "period-running"];
  try {
    await hold(transport, target, { ...options, waitMs }, (grant) => {
      skipped = []; // From here on, such an error is the work's own.
      const period = detailsOf(grant).period || (own ?? "");
      return work(Object.assign(grant, { period }));
    });
    return true;
  } catch (error) {
    if (skipped.some((code) => hasCode(error, code))) return false;
    throw error;
  }
}

/** With a named period, `everyMs` is only the interval of the job. */
function choosePeriod({ everyMs, period }: OnceOptions): string {
  if (everyMs !== undefined) {
    const length = checkPeriod("everyMs", everyMs);
    return period ?? periodAt(Date.now(), length);
  }
  if (period !== undefined) return period;
  throw new TypeError("The period is missing. Give cron, everyMs or period.");
}

/** Names a period after its start in UTC, as all clients do. */
function periodAt(now: number, everyMs: number): string {
  return new Date(now - (now % everyMs)).toISOString().replace(".000Z", "Z");
}
