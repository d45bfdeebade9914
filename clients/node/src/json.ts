// JSON with exact integers.

/** The parts of `JSON` that TypeScript does not declare. */
interface SourceJson {
  parse(text: string, revive: (key: string, value: unknown, from: Source) => unknown): unknown;
  rawJSON(text: string): unknown;
}

interface Source {
  source?: string;
}

const json = JSON as unknown as SourceJson;

export function parseJson(text: string): unknown {
  // A reviver is slow, and only a number of 16 digits needs one.
  if (!/(^|[:,[])\s*-?\d{16}/.test(text)) return JSON.parse(text);
  return json.parse(text, (_, value, { source = "" }) =>
    /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value,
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
  return JSON.stringify(value, (_, part: unknown) =>
    typeof part === "bigint" ? json.rawJSON(part.toString()) : part,
  );
}
