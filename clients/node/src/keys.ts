import { checkOptions, checkTtl } from "./arguments.js";
import { send, type Request } from "./call.js";
import {
  duration,
  keyPath,
  readKey,
  readKeyValue,
  toBytes,
  type Integer,
  type Item,
} from "./encoding.js";
import { hasCode, ignoring } from "./errors.js";
import { detailsOf } from "./hold.js";
import { Stream, type Step } from "./stream.js";
import type { Transport } from "./transport.js";
import type { Change, Keys, WatchEvent, WriteOptions } from "./types.js";

const KV = "/v1/kv/";

interface Page {
  items: Item[];
  revision: Integer;
  more?: boolean;
  next?: string;
}

export function keysOf(transport: Transport): Keys {
  return {
    async get(key, options = {}) {
      checkOptions(options, ["signal"]);
      const request = { ...options, method: "GET", path: keyPath(KV, key) };
      const answer = await send(transport, request).catch(ignoring("key-not-found"));
      return answer && readKeyValue(answer.json() as Item);
    },

    async put(key, value, options = {}) {
      checkOptions(options, ["ifHeld", "ifRevision", "ttlMs", "lease", "signal"]);
      const { ttlMs, lease } = options;
      const query = { lease, ttl: ttlMs === undefined ? undefined : duration(checkTtl(ttlMs)) };
      const request = { method: "PUT", path: keyPath(KV, key), query, body: toBytes(value) };
      const answer = await write(transport, request, options);
      return BigInt((answer.json() as { revision: Integer }).revision);
    },

    async delete(key, options = {}) {
      checkOptions(options, ["ifHeld", "ifRevision", "signal"]);
      const request = { method: "DELETE", path: keyPath(KV, key) };
      return Boolean(await write(transport, request, options).catch(ignoring("key-not-found")));
    },

    async *list(prefix, options = {}) {
      checkOptions(options, ["signal"]);
      const path = keyPath(KV, prefix);
      for (const query: Request["query"] = { prefix: true }; ;) {
        const page = (
          await send(transport, { ...options, method: "GET", path, query })
        ).json() as Page;
        yield* page.items.map(readKeyValue);
        if (!page.more) return;
        query.at_revision ??= page.revision;
        query.after = page.next;
      }
    },

    async *watch(key, options = {}) {
      checkOptions(options, ["prefix", "afterRevision", "signal"]);
      const { prefix, afterRevision, signal } = options;
      const after = afterRevision === undefined ? undefined : BigInt(afterRevision);
      const stream = new Stream(transport, keyPath("/v1/watch/", key), { prefix }, after);
      for await (const batch of stream.batches(signal)) {
        for (const step of batch) yield readEvent(step);
      }
    },
  };
}

/** A condition such as `missing?.modRevision` must not turn into an unconditional write. */
function checkConditions(options: WriteOptions): void {
  for (const [name, remedy] of [
    ["ifHeld", "a grant"],
    ["ifRevision", "a revision (0 for a missing key)"],
  ] as const) {
    if (name in options && [options[name] ?? []].flat().length === 0) {
      throw new TypeError(`${name} is empty. Give ${remedy}, or omit the option.`);
    }
  }
}

/** Sends a request with its guards and its condition. */
export async function write(transport: Transport, request: Request, options: WriteOptions) {
  checkConditions(options);
  const { ifHeld = [], ifRevision, signal } = options;
  const guards = [ifHeld].flat().map(detailsOf);
  const headers = { ...request.headers };
  if (guards.length > 0) headers["if-lock"] = guards.map(({ guard }) => guard).join(",");
  const query = { if_revision: ifRevision, ...request.query };
  try {
    return await send(transport, { ...request, query, headers, signal });
  } catch (error) {
    // Among several guards, the renewals find the lost one.
    if (hasCode(error, "stale-token") && guards.length === 1) {
      guards[0]?.keeper.lose("the cluster has refused a write with its fencing token.");
    }
    throw error;
  }
}

function readEvent(step: Step): WatchEvent {
  if (step.type === "reset") return step;
  const { revision, items } = step;
  return step.type === "state"
    ? { type: "state", revision, items: items.map(readKeyValue) }
    : { type: "changes", revision, changes: items.map(readChange) };
}

function readChange(item: Item): Change {
  if (item.type === "put") return { type: "put", ...readKeyValue(item) };
  return { type: item.type === "expire" ? "expire" : "delete", ...readKey(item) };
}
