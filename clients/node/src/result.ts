import { hasCode } from "./errors.js";

const DETAIL_MAX = 64;

/** Returns the value of Lockstep-Result. It has no message, because all readers of the name see it. */
export function describeResult(
  result: PromiseSettledResult<unknown>,
  stop: AbortSignal,
  isOverdue: boolean,
): string {
  if (stop.aborted) return `stopped;${isOverdue ? "max-hold" : describeStop(stop.reason)}`;
  if (result.status === "fulfilled") return "success";
  const type = (Object(result.reason) as { constructor?: { name?: unknown } }).constructor?.name;
  return `failure;${typeof type === "string" ? type.replace(/[^ -~]/g, "?").slice(0, DETAIL_MAX) : ""}`;
}

export function describeStop(reason: unknown): "closed" | "doubt" | "cancelled" {
  if (hasCode(reason, "closed")) return "closed";
  return hasCode(reason, "grant-in-doubt") || hasCode(reason, "grant-lost") ? "doubt" : "cancelled";
}
