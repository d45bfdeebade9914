import { uptime } from "node:os";
import { LockstepError } from "../src/index.js";
import { toJson } from "../src/json.js";

/** The fields of all commands. */
export interface Command
  extends
    Record<"do" | "client" | "handle" | "kind" | "name" | "prefix" | "host", string>,
    Record<"block" | "again" | "key_base64" | "value_base64", string>,
    Record<"id" | "delta" | "ttl_ms" | "timeout_ms", number>,
    Record<"endpoints" | "addresses", string[]>,
    Partial<Record<"key" | "value" | "certificates" | "token_file", string>>,
    Partial<Record<"count" | "ms" | "wait_ms" | "delay_ms", number>>,
    Partial<Record<"fail" | "endless", boolean>> {}

export const OWN_FAILURE = new Error("the program's own failure");
export const INTERRUPT = new Error("the program's own interrupt");

export const BUSY = new Error("another client runs the period, or has done it");

export function bootMs(): number {
  return Math.round(uptime() * 1000);
}

export function emit(message: object): void {
  console.log(toJson(message));
}

export function describe(error: unknown): { error: string; outcome?: string; detail?: string } {
  if (error === OWN_FAILURE) return { error: "own" };
  if (error === INTERRUPT) return { error: "cancelled" };
  if (error === BUSY) return { error: "busy", outcome: "not_applied" };
  if (!(error instanceof LockstepError)) return { error: String(error) };
  const { code, outcome, message } = error;
  return { error: code === "lock-held" ? "busy" : code, outcome, detail: message };
}
