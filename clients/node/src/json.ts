// JSON with exact integers. Node 20 has no JSON.rawJSON, so they pass as marked strings.
import { randomUUID } from "node:crypto";

const MARK = randomUUID();
const MARKED = new RegExp(`"${MARK}(-?\\d+)"`, "g");
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

export function parseJson(text: string): unknown {
  if (!/(^|[:,[])\s*-?\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(STRING_OR_NUMBER, (word) =>
    /^-?\d+$/.test(word) && !Number.isSafeInteger(Number(word)) ? `"${MARK}${word}"` : word,
  );
  return JSON.parse(marked, (_, value: unknown) =>
    typeof value === "string" && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value,
  );
}

/** Returns an object without fields for any text that is no JSON object. */
export function parseFields(text: string): Record<string, unknown> {
  try {
    return Object(parseJson(text)) as Record<string, unknown>;
  } catch {
    return {};
  }
}

export function toJson(value: unknown): string {
  const mark = (_: string, part: unknown) => (typeof part === "bigint" ? `${MARK}${part}` : part);
  return JSON.stringify(value, mark).replace(MARKED, "$1");
}
