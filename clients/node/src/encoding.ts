import { isUtf8 } from "node:buffer";
import { isUint8Array } from "node:util/types";
import type { Data, Key, KeyValue, Leader } from "./types.js";

export type Integer = number | bigint;

/** A key, a leader, or an event of either, as a node sends it. */
export interface Item {
  type?: string;
  key?: string;
  key_b64?: string;
  value?: string;
  value_base64?: string;
  lease?: string | null;
  owner?: string;
  token: Integer;
  version: number;
  create_revision: Integer;
  mod_revision: Integer;
}

/** Encodes a key or name for the path of `request`. */
export function escapeName(name: string): string {
  if (typeof name !== "string") throw new TypeError(`The name is ${typeof name}. Give a string.`);
  if (name === "." || name === "..") return "%2E".repeat(name.length);
  const escaped = encodeURIComponent(name);
  // Proxies resolve the segments "." and "..", so such a name keeps no slashes.
  return `/${name}`.includes("/.") ? escaped : escaped.replaceAll("%2F", "/");
}

export function keyPath(collection: string, key: Data): string {
  if (typeof key === "string") return collection + escapeName(key);
  const bytes = Buffer.from(toBytes(key));
  return isUtf8(bytes)
    ? collection + escapeName(bytes.toString())
    : `${collection}?key_b64=${bytes.toString("base64url")}`;
}

export function isData(value: unknown): value is Data {
  return typeof value === "string" || isUint8Array(value);
}

/** Returns a copy, so that each retry sends the same bytes. */
export function toBytes(data: Data): Uint8Array {
  // Buffer.from would put U+FFFD in its place.
  if (typeof data === "string" && /\p{Surrogate}/u.test(data)) {
    throw new TypeError(
      "A value has half of a surrogate pair, which is not UTF-8. Give a Uint8Array.",
    );
  }
  if (isData(data)) return Buffer.from(data);
  throw new TypeError(`A key or value is ${typeof data}. Give a string or a Uint8Array.`);
}

/** Rounds up, because the client must never shorten a duration. */
export function duration(ms: number): string {
  return `${Math.ceil(ms)}ms`;
}

function decode(text: string | undefined, base64 = "") {
  return text === undefined ? Buffer.from(base64, "base64") : Buffer.from(text);
}

export function readKey(item: Item): Key {
  const keyBytes = decode(item.key, item.key_b64);
  return { key: item.key ?? keyBytes.toString(), keyBytes };
}

export function readKeyValue(item: Item): KeyValue {
  const valueBytes = decode(item.value, item.value_base64);
  return {
    ...readKey(item),
    value: item.value ?? valueBytes.toString(),
    valueBytes,
    createRevision: BigInt(item.create_revision),
    modRevision: BigInt(item.mod_revision),
    version: item.version,
    lease: item.lease ?? undefined,
  };
}

export function readLeader(item: Item): Leader {
  const value = decode(item.value, item.value_base64).toString();
  return { owner: item.owner ?? "", value, token: BigInt(item.token) };
}
