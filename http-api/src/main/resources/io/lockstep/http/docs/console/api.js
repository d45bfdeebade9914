// Sends requests to the node that served the page. The token stays in this tab, and goes only there.
import { fromText, hex, percentEncode, toArray, toBase64Url } from "./names.js";
import { describe } from "./problems.js";

/** Longer than the deadline of the node, so that the node can say what went wrong. */
const ANSWER_MILLIS = 10_000;

/** The address of the node. It has a path if a proxy serves the node below one. */
export const ROOT = new URL(".", location);

/** One proxy may serve several clusters, and none may get the token of another. */
const TOKEN_ITEM = `token ${ROOT.pathname}`;

/** These routes refuse an idempotency key. */
const WITHOUT_KEY = /^\/v1\/(cluster|users|roles)\b/;

export const token = {
  get: () => sessionStorage.getItem(TOKEN_ITEM) ?? "",
  set: (value) => (value ? sessionStorage.setItem(TOKEN_ITEM, value) : sessionStorage.removeItem(TOKEN_ITEM)),
};

let credentials = "";

/** The text user:password for the ACLs of ZooKeeper's tree. Only the memory of the page has it. */
export const digest = {
  get: () => credentials,
  set: (value) => (credentials = value),
};

/** An error response. The status is 0 if the node did not answer. */
export class Problem extends Error {
  constructor(status, body) {
    super(describe(body) ?? `the request failed with status ${status}`);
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

const pathOf = (collection, name) => `${collection}/${percentEncode(name).replaceAll("/", "%2F")}`;

/** The URL of an object. Browsers resolve the names "." and ".." in a path, so these go into the query. */
export const nameUrl = (collection, name, query) =>
  (name === "." || name === ".." ? url(`${collection}/`, { name_b64: toBase64Url(name), ...query }) : url(pathOf(collection, name), query));

export const verbUrl = (collection, name, verb) => `${pathOf(collection, name)}:${verb}`;

function problemOf({ status, headers }, text) {
  if (!headers.has("Lockstep-Node") && !headers.get("Content-Type")?.includes("problem+json")) {
    const detail = `a proxy answered with status ${status} in place of the node`;
    return status >= 500 ? new Problem(0, { detail, outcome: "unknown" }) : new Problem(status, { detail });
  }
  const body = headers.get("Content-Type")?.includes("json") ? JSON.parse(text) : { outcome: "unknown" };
  if (body.code === "cross-origin") {
    body.detail = `the node refuses changes from a page at this address: start each node with --allow-origin ${ROOT.origin}`;
  }
  return new Problem(status, body);
}

/** Returns the headers and the text of a successful response, or throws a Problem. */
export async function request(target, options = {}) {
  const headers = { ...options.headers, ...(token.get() && { Authorization: `Bearer ${token.get()}` }) };
  if (credentials && target.startsWith("/v1/tree/")) {
    headers["Lockstep-Digest"] = btoa(fromText(credentials));
  }
  let response;
  let text;
  try {
    response = await fetch(new URL(`.${target}`, ROOT), { ...options, headers, signal: AbortSignal.timeout(ANSWER_MILLIS) });
    text = await response.text();
  } catch {
    throw new Problem(0, { detail: "the node does not answer", outcome: "unknown" });
  }
  if (!response.ok) {
    throw problemOf(response, text);
  }
  return { headers: response.headers, text };
}

export const get = async (target, options) => JSON.parse((await request(target, options)).text);

/** Reads the state of this node, which needs no leader. The header of the page shows its age. */
export const read = (target) => get(`${target}${target.includes("?") ? "&" : "?"}consistency=stale`);

/** An ended lease has the status 410. */
const nullIfAbsent = (problem) => ([404, 410].includes(problem.status) ? null : Promise.reject(problem));

/** As get and read, but they return null for an object that does not exist. */
export const getIfExists = (target) => get(target).catch(nullIfAbsent);
export const readIfExists = (target) => read(target).catch(nullIfAbsent);

/** `crypto.randomUUID` is missing on pages without TLS. */
const randomKey = () => Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => hex(String.fromCharCode(byte))).join("");

/**
 * Returns the function with which one dialog makes changes. The body is JSON, or bytes if `type`
 * is given. The function returns the response when this node shows the change. A change keeps its
 * idempotency key until the cluster has decided it, so the user can safely repeat it.
 *
 * `undecided` of the function has these keys. `mayHaveChanged` is false while the node has refused each request.
 */
export function changeSender() {
  const undecided = new Map();
  async function send(method, target, body, type) {
    const content = type ? body : JSON.stringify(body);
    const change = JSON.stringify([method, target, type, content]);
    const key = WITHOUT_KEY.test(target) ? undefined : (undecided.get(change) ?? randomKey());
    const headers = { ...(key && { "Idempotency-Key": key }), ...(content !== undefined && { "Content-Type": type ?? "application/json" }) };
    let response;
    try {
      response = await request(target, { method, headers, body: type ? toArray(content) : content });
    } catch (problem) {
      // With a refused token, the node cannot tell a first attempt from a retry. This attempt has changed nothing.
      const unknown = problem.body?.outcome === "unknown" && problem.status !== 401;
      send.mayHaveChanged ||= unknown;
      if (key && unknown) {
        undecided.set(change, key);
        problem.message += ". The change may have been applied. Repeat it to find out: the cluster applies it only once";
      } else if (unknown) {
        problem.message += ". The change may have been applied: look before you repeat it";
      } else if (problem.status < 500 && problem.status !== 429) {
        undecided.delete(change);
        problem.message += problem.body.outcome === "applied" ? ". An earlier attempt has made the change" : "";
      }
      throw problem;
    }
    send.mayHaveChanged = true;
    // The change has succeeded even if this wait fails. A later refresh then shows it.
    await request(url("/v1/auth", { min_revision: response.headers.get("Lockstep-Revision") })).catch(() => {});
    return JSON.parse(response.text || "null");
  }
  return Object.assign(send, { undecided, mayHaveChanged: false });
}
