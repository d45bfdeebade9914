// Shows the data that the user may read, and the curl commands for it. Changes nothing. Data of the
// node is only set as text. The token stays in the memory of this tab, and is sent to this node only.
"use strict";

const REFRESH_MILLIS = 3000;
const ANSWER_MILLIS = 5000;
const ROWS_MAX = 100;
const KINDS = { lock: "locks", election: "elections", semaphore: "semaphores" };

const part = (id, selector) => document.querySelector(`#${id} ${selector}`);
const seconds = (millis) => (millis === undefined ? "" : `${Math.floor(millis / 1000)} s`);
const quoted = (text) => `'${text.replaceAll("'", "'\\''")}'`;

const token = document.getElementById("token");
token.value = sessionStorage.getItem("token") ?? "";

/** The command for one request. It names the token, and does not contain it. */
const curl = (path, body) =>
  "curl " +
  (token.value ? '-H "Authorization: Bearer $TOKEN" ' : "") +
  quoted(location.origin + path) +
  (body ? ` -d ${quoted(body)}` : "");

/**
 * The path of a key or prefix. Browsers and curl resolve the segments "." and "..", so a key with
 * one of them is sent as base64.
 */
function keyPath(key, ...parameters) {
  const dots = /(^|\/)\.{1,2}(\/|$)/.test(key);
  const bytes = String.fromCharCode(...new TextEncoder().encode(key));
  const path = dots ? "/v1/kv" : `/v1/kv/${encodeURIComponent(key).replaceAll("%2F", "/")}`;
  const query = dots ? [`key_b64=${encodeURIComponent(btoa(bytes))}`, ...parameters] : parameters;
  return path + (query.length ? `?${query.join("&")}` : "");
}

/** Returns the response, or throws an error with the problem that the node reports. */
async function ask(path, options = {}) {
  const headers = { ...options.headers };
  if (token.value) {
    headers.Authorization = `Bearer ${token.value}`;
  }
  const signal = AbortSignal.timeout(ANSWER_MILLIS);
  const response = await fetch(path, { signal, ...options, headers });
  if (!response.ok) {
    const problem = await response.json().catch(() => ({}));
    throw new Error(`${response.status} ${problem.code ?? ""}: ${problem.detail ?? ""}`);
  }
  return response;
}

/** Reads the current page. If no leader confirms the read, returns this node's page and its age. */
async function readPage(path) {
  try {
    const headers = { "Request-Timeout": "1s" };
    return { page: await (await ask(path, { headers })).json(), age: "" };
  } catch (failure) {
    const stale = `${path}${path.includes("?") ? "&" : "?"}consistency=stale`;
    const response = await ask(stale).catch(() => {
      throw failure;
    });
    const millis = Number.parseInt(response.headers.get("Lockstep-Staleness-Ms"), 10);
    const age = Number.isNaN(millis) ? "of unknown age" : `as it was ${seconds(millis)} ago`;
    return { page: await response.json(), age: `${age}: ${failure.message}` };
  }
}

const note = (page, age) => [page.more ? `the first ${ROWS_MAX}` : "", age].join(" ").trim();

function cell(content) {
  const td = document.createElement("td");
  td.append(content ?? "");
  return td;
}

/** A button that shows the whole response of `path`. */
function opener(text, path) {
  const button = document.createElement("button");
  button.textContent = text;
  button.addEventListener("click", () => showDetail(path));
  return button;
}

async function showDetail(path) {
  const dialog = document.getElementById("detail");
  part("detail", "code").textContent = curl(path);
  part("detail", "pre").textContent = await readPage(path).then(
    ({ page, age }) => [age, JSON.stringify(page, null, 2)].join("\n").trim(),
    (failure) => failure.message,
  );
  if (!dialog.open) {
    dialog.showModal();
  }
}

function fill(id, heads, rows) {
  const head = document.createElement("tr");
  head.append(
    ...heads.map((text) => {
      const th = document.createElement("th");
      th.textContent = text;
      return th;
    }),
  );
  const body = rows.map((cells) => {
    const tr = document.createElement("tr");
    tr.append(...cells.map(cell));
    return tr;
  });
  part(id, "table").replaceChildren(head, ...body);
}

function mark(element, good, text) {
  element.className = good ? "good" : "bad";
  element.textContent = text;
}

async function showHealth() {
  const path = "/readyz?verbose";
  const response = await fetch(path, { signal: AbortSignal.timeout(ANSWER_MILLIS) });
  const { checks = [] } = await response.json();
  const failed = checks.filter((check) => !check.ok).map((check) => check.detail);
  mark(document.getElementById("health"), response.ok, response.ok ? "ready" : failed.join("; "));
}

/** Shows the user of the token, unless the cluster lets everybody read. */
async function showUser() {
  const { mode, user } = await (await ask("/v1/auth")).json();
  const element = document.getElementById("user");
  mark(element, true, mode === "off" && !token.value ? "" : `${user}, permissions: ${mode}`);
}

async function showCluster() {
  const path = "/v1/cluster";
  const cluster = await (await ask(path)).json();
  const { state } = cluster;
  part("cluster", ".facts").textContent =
    `seen by ${cluster.node}: ${cluster.leader ?? "nobody"} leads in term ${cluster.term}, ` +
    `revision ${cluster.revision}, ${state.keys} keys, ${state.leases} leases, ` +
    `${state.locks_held} held, ${state.lock_waiters} waiting, ` +
    `${Math.ceil(state.used_bytes / 1048576)} of ${Math.floor(state.quota_bytes / 1048576)} MiB`;
  fill(
    "cluster",
    ["member", "role", "clients", "link"],
    cluster.members.map((member) => {
      const link = document.createElement("span");
      const up = member.self || member.connected;
      mark(link, up, member.self ? "this node" : up ? "up" : "down");
      const client = document.createElement("a");
      client.textContent = member.client ?? "";
      if (/^https?:/.test(member.client ?? "")) {
        client.href = member.client;
      }
      return [member.id, member.leader ? `${member.role}, leads` : member.role, client, link];
    }),
  );
  part("cluster", "code").textContent = curl(path);
}

/** Reads the initial state of a watch for each kind, up to the limit of rows. */
async function standing(body) {
  const done = new AbortController();
  const late = setTimeout(() => done.abort(new Error("no answer in time")), ANSWER_MILLIS);
  const headers = { Accept: "application/x-ndjson", "Request-Timeout": "2s" };
  const items = [];
  try {
    const options = { method: "POST", body, headers, signal: done.signal };
    const response = await ask("/v1/watch", options);
    const lines = response.body.pipeThrough(new TextDecoderStream()).getReader();
    let open = Object.keys(KINDS).length;
    let rest = "";
    while (open > 0 && items.length <= ROWS_MAX) {
      const { done: ended, value } = await lines.read();
      if (ended) {
        break;
      }
      const frames = (rest + value).split("\n");
      rest = frames.pop();
      for (const frame of frames.filter(Boolean).map((line) => JSON.parse(line))) {
        items.push(...(frame.items ?? []).map((item) => ({ kind: frame.watch, ...item })));
        open -= frame.event === "synced" ? 1 : 0;
      }
    }
  } finally {
    clearTimeout(late);
    done.abort();
  }
  return items;
}

async function showHolders() {
  const prefix = part("holders", "input").value;
  const watches = Object.keys(KINDS).map((kind) => ({ id: kind, kind, prefix, initial: true }));
  const items = await standing(JSON.stringify({ watches }));
  fill(
    "holders",
    ["name", "kind", "owner", "token", "waiting"],
    items.slice(0, ROWS_MAX).map((item) => {
      const path = `/v1/${KINDS[item.kind]}/${encodeURIComponent(item[item.kind])}`;
      const owner = item.owner || item.value || item.lease || "nobody";
      const waiting = item.queue_length ?? "";
      return [opener(item[item.kind], path), item.kind, owner, item.token ?? "", waiting];
    }),
  );
  part("holders", ".facts").textContent = items.length > ROWS_MAX ? `the first ${ROWS_MAX}` : "";
  part("holders", "code").textContent = curl("/v1/locks/NAME?history");
}

async function showKeys() {
  const input = part("keys", "input");
  const path = keyPath(input.value, "keys", "delimiter=/", `limit=${ROWS_MAX}`);
  const { page, age } = await readPage(path);
  const folders = page.prefixes.map((prefix) => {
    const name = prefix.key_b64 ?? prefix;
    const button = document.createElement("button");
    button.textContent = name;
    button.addEventListener("click", () => {
      input.value = name;
      refresh();
    });
    return [prefix.key_b64 ? name : button];
  });
  const keys = page.keys.map((key) =>
    key.key_b64 === undefined
      ? [opener(key, keyPath(key))]
      : [opener(`${key.key_b64} (base64)`, `/v1/kv?key_b64=${key.key_b64}`)],
  );
  fill("keys", ["key"], [...folders, ...keys]);
  part("keys", ".facts").textContent = note(page, age);
  part("keys", "code").textContent = curl(path);
}

async function showLeases() {
  const label = part("leases", "input").value;
  const path = `/v1/leases?limit=${ROWS_MAX}` + (label && `&label=${encodeURIComponent(label)}`);
  const { page, age } = await readPage(path);
  fill(
    "leases",
    ["lease", "left", "ttl", "keys", "labels"],
    page.leases.map((lease) => [
      opener(lease.id, `/v1/leases/${lease.id}?attached`),
      seconds(lease.expires_in_ms),
      seconds(lease.ttl_ms),
      lease.key_count,
      Object.entries(lease.labels)
        .map(([name, value]) => `${name}=${value}`)
        .join(" "),
    ]),
  );
  part("leases", ".facts").textContent = note(page, age);
  part("leases", "code").textContent = curl(path);
}

const PARTS = { cluster: showCluster, holders: showHolders, keys: showKeys, leases: showLeases };
let running = false;
let again = false;

/** Refreshes each part separately, because some parts need no leader. */
async function refresh() {
  again = running;
  if (running) {
    return;
  }
  running = true;
  const health = showHealth().catch((failure) => {
    mark(document.getElementById("health"), false, `no answer: ${failure.message}`);
  });
  const user = showUser().catch((failure) => {
    mark(document.getElementById("user"), false, failure.message);
  });
  const parts = Object.entries(PARTS).map(([id, show]) =>
    show().then(
      () => part(id, ".facts").classList.remove("bad"),
      (failure) => {
        part(id, ".facts").textContent = failure.message;
        part(id, ".facts").classList.add("bad");
      },
    ),
  );
  await Promise.all([health, user, ...parts]);
  running = false;
  document.body.dataset.shown = "true";
  if (again) {
    refresh();
  }
}

token.addEventListener("input", () => sessionStorage.setItem("token", token.value));
document.querySelectorAll("input").forEach((input) => input.addEventListener("input", refresh));
setInterval(() => document.hidden || refresh(), REFRESH_MILLIS);
refresh();
