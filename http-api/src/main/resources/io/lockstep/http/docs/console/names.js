// Keys, names and values are bytes. The console holds them as strings with one character for each
// byte, so that they compare and have prefixes as they do in the node.

const DECODER = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Characters that are invisible, or that change the direction of the text around them. */
const INVISIBLE = /[\p{Cc}\p{Zl}\p{Zp}\u200b\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu;

export const hex = (character, digits = 2) => character.charCodeAt(0).toString(16).padStart(digits, "0");

export const toArray = (bytes) => Uint8Array.from(bytes, (byte) => byte.charCodeAt(0));

export const fromText = (text) =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");

/** Returns null if the bytes are not UTF-8. */
export function toText(bytes) {
  try {
    return DECODER.decode(toArray(bytes));
  } catch {
    return null;
  }
}

export const toBase64Url = (bytes) => btoa(bytes).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");

/** Reads a field that the API writes as text or as base64. Returns undefined if it is absent. */
export function bytesOf(json, field) {
  const base64 = json[`${field}_b64`] ?? json[`${field}_base64`];
  if (base64 !== undefined) {
    return atob(base64.replaceAll("-", "+").replaceAll("_", "/"));
  }
  return json[field] === undefined ? undefined : fromText(json[field]);
}

/** Reads an element of a list of names. */
export const elementOf = (json) => (typeof json === "string" ? fromText(json) : bytesOf(json, "key"));

/** Replaces invisible characters by escapes. */
export const visible = (text) => text.replace(INVISIBLE, (character) => `\\u${hex(character, 4)}`);

/** The text that stands for a name on the page. */
export const label = (bytes) =>
  visible(toText(bytes) ?? bytes.replace(/[^ -~]/g, (byte) => `\\x${hex(byte)}`));

export const percentEncode = (bytes) =>
  bytes.replace(/[^A-Za-z0-9_.~/-]/g, (byte) => `%${hex(byte).toUpperCase()}`);

export const percentDecode = (text) =>
  fromText(text).replace(/%([0-9a-f]{2})/gi, (_, digits) => String.fromCharCode(parseInt(digits, 16)));

/** The part of a key up to its last slash. */
export const folderOf = (key) => key.slice(0, key.lastIndexOf("/") + 1);

/** The longest folder that has all keys. One key outside any folder is its own prefix. */
export function commonFolder(keys) {
  let common = keys[0];
  for (const key of keys) {
    while (!key.startsWith(common)) {
      common = common.slice(0, -1);
    }
  }
  return folderOf(common) || common;
}
