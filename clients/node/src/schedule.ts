import { isDate } from "node:util/types";
import { checkRange } from "./arguments.js";
import { duration } from "./encoding.js";
import type { ScheduleOptions } from "./types.js";

export const SCHEDULE_OPTIONS = ["cron", "zone", "graceMs", "due"] as const;
const GRACE_MAX_MS = 7 * 86_400_000;

/** Returns the fields for an acquire, if there is a schedule. Only the cluster parses it. */
export function scheduleFields(options: ScheduleOptions): Record<string, unknown> | undefined {
  const { cron, zone, graceMs, due } = options;
  if (cron === undefined) {
    const given = SCHEDULE_OPTIONS.find((name) => options[name] !== undefined);
    if (given) throw new TypeError(`${given} needs a schedule. Also give cron.`);
    return undefined;
  }
  if (typeof cron !== "string")
    throw new TypeError(`cron is ${String(cron)}. Give a string such as "0 3 * * *".`);
  if (typeof zone !== "string")
    throw new TypeError('cron needs a zone. Give a name such as "Europe/Berlin" or "UTC".');
  const grace =
    graceMs === undefined
      ? undefined
      : duration(checkRange("graceMs", graceMs, 1000, GRACE_MAX_MS));
  return { cron, zone, grace, due: dueText(due) };
}

function dueText(due: unknown): string | undefined {
  if (due === undefined || typeof due === "string") return due;
  if (isDate(due) && !Number.isNaN(due.getTime())) return due.toISOString();
  throw new TypeError('due is no valid Date. Give one, or a string such as "2027-03-01T03:00".');
}
