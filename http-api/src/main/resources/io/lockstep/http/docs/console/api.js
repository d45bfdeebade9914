// Sends requests to the node that served the page. The token stays in this tab, and goes only there.
import { percentEncode, toBase64Url } from "./names.js";

/** Longer than the deadline of the node, so that the node can say what went wrong. */
const ANSWER_MILLIS = 10_000;

export const token = {
  get: () => sessionStorage.getItem("token") ?? "",
  set: (value) => (value ? sessionStorage.setItem("token", value) : sessionStorage.removeItem("token")),
};

/** An error response. The status is 0 if no response came. */
export class Problem extends Error {
  constructor(status, body) {
    super(body.detail ?? `the request failed with status ${status}`);
    this.status = status;
    this.body = body;
  }
}

/** Adds a query. A value is bytes, a number, or true for a flag; undefined, false and "" are left out. */
export function url(path, query = {}) {
  const parameters = Object.entries(query)
    .filter(([, value]) => value !== undefined && value !== false && value !== "")
    .map(([name, value]) => (value === true ? name : `${name}=${percentEncode(String(value))}`));
  return parameters.length ? `${path}?${parameters.join("&")}` : path;
}

/** The URL of a key or prefix. The key is in the query, because browsers resolve ".." in a path. */
export const keyUrl = (path, key, query) => url(path, { key_b64: toBase64Url(key), ...query });

export const nameUrl = (path, name, query) => url(`${path}/${percentEncode(name).replaceAll("/", "%2F")}`, query);

/** Returns the headers and the text of a successful response, or throws a Problem. */
export async function request(target, options = {}) {
  const headers = { ...options.headers, ...(token.get() && { Authorization: `Bearer ${token.get()}` }) };
  let response;
  let text;
  try {
    response = await fetch(target, { ...options, headers, signal: AbortSignal.timeout(ANSWER_MILLIS) });
    text = await response.text();
  } catch {
    throw new Problem(0, { detail: "the node does not answer", outcome: "unknown" });
  }
  if (!response.ok) {
    const isJson = response.headers.get("Content-Type")?.includes("json");
    throw new Problem(response.status, isJson ? JSON.parse(text) : { outcome: "unknown" });
  }
  return { headers: response.headers, text };
}

export const get = async (target, options) => JSON.parse((await request(target, options)).text);

/** Reads the state of this node, which needs no leader. The header of the page shows its age. */
export const read = (target) => get(`${target}${target.includes("?") ? "&" : "?"}consistency=stale`);

/** As read, but returns null for an object that does not exist. */
export const readIfExists = (target) =>
  read(target).catch((problem) => (problem.status === 404 ? null : Promise.reject(problem)));

/** Makes a change, and waits until this node shows it. */
export async function change(method, target, body, headers) {
  const response = await request(target, { method, body, headers });
  // The change has succeeded even if this wait fails. A later refresh then shows it.
  await request(url("/v1/auth", { min_revision: response.headers.get("Lockstep-Revision") })).catch(() => {});
}

export const post = (target, json) =>
  change("POST", target, JSON.stringify(json), { "Content-Type": "application/json" });
