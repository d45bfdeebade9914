// The dialogs that release a lock, an election or permits by force, or end a lock delay.
import { getIfExists, nameUrl, Problem, url } from "./api.js";
import { command } from "./command.js";
import { Confirm, usePreview } from "./dialog.js";
import { count } from "./format.js";
import { ATTACHED } from "./leases.js";
import { useState } from "./lib/hooks.js";
import { KINDS, ownerOf } from "./locks.js";
import { bytesOf, elementOf, fromText, label } from "./names.js";
import { html, Input, Loaded, Name } from "./ui.js";

const NAMES_MAX = 20;

/**
 * The request that ends a delay would also release a holder. So it is sent only if the delay outlasts
 * its deadline.
 */
export const DELAY_LEFT_MILLIS_MIN = 10_000;

/** Reads a lock, an election or a semaphore with `read`, in one form for all kinds. Its holders begin at the ticket `from`. */
export async function readStatus(read, view, name, from) {
  // Only the list shows the delay of a vacant election.
  const listed = async () => (await read(url(`/v1/${view}`, { prefix: name, limit: 1 })).catch(nullIfForbidden))
    ?.items.find((item) => bytesOf(item, "name") === name);
  const lock = (await read(nameUrl(`/v1/${view}`, name, { holders_from: from }))) ?? { state: "vacant", opens_in_ms: (await listed())?.opens_in_ms };
  const holders = lock.holders ?? (lock.token === undefined ? [] : [lock]);
  return { ...lock, holders, holder_count: lock.holder_count ?? holders.length, queue: lock.queue ?? lock.candidates ?? [] };
}

const nullIfForbidden = (problem) => (problem.status === 403 ? null : Promise.reject(problem));

/** Says who gets the lock, the leadership or the permits after a forced release. */
function successor(view, lock) {
  if (view === "semaphores") {
    return "Waiters get the permits that become free.";
  }
  if (lock.holder_count > 1) {
    return "The other holders keep the lock.";
  }
  if (lock.opens_in_ms) {
    return "A lock delay keeps the lock closed.";
  }
  const waiters = lock.queue.filter((waiter) => !waiter.away);
  const [next] = waiters;
  if (!next && lock.queue_length > lock.queue.length) {
    return "The first waiter that is connected follows.";
  }
  if (view === "elections") {
    return next ? `${ownerOf(next)} leads next.` : "The election has no leader until a client campaigns.";
  }
  if (!next) {
    return "The lock becomes free.";
  }
  if (next.lock_count) {
    return `The lock is kept for a waiter that needs ${count(next.lock_count, "lock")} at once.`;
  }
  const shares = next.mode === "shared" && waiters[1]?.mode === "shared";
  return `${ownerOf(next)} gets the lock next${shares ? ", with the waiters that can share it" : ""}.`;
}

/** The objects besides `name` that end with a grant, each with the title of its kind. `hidden` says that there may be more. */
async function readLosses(view, name, holder) {
  const lease = holder.own_lease && (await getIfExists(nameUrl("/v1/leases", holder.lease, { attached: true })).catch(nullIfForbidden));
  const attached = lease || { locks: holder.acquired_with };
  const lists = Object.entries(ATTACHED).map(([field, [title]]) => {
    const names = (attached[field] ?? []).map(elementOf).filter((each) => field !== view || each !== name);
    return { title, names: names.slice(0, NAMES_MAX), total: (field === "keys" && attached.key_count) || names.length };
  });
  const hidden = holder.own_lease ? lease?.lock_count === undefined : holder.lock_count > holder.acquired_with?.length + 1;
  return { lists: lists.filter(({ total }) => total > 0), hidden };
}

/** Returns null if the client `seen` no longer has its grant. */
async function readRelease(view, name, seen, from) {
  const lock = await readStatus(getIfExists, view, name, from);
  const sharers = lock.holders.filter(({ token }) => token === seen.token);
  const holder = sharers.find(({ lease }) => lease === seen.lease);
  return holder ? {
    successor: successor(view, lock),
    mayShareToken: sharers.length > 1 || lock.holder_count > lock.holders.length,
    endsLease: holder.own_lease,
    ...(await readLosses(view, name, holder)),
  } : null;
}

const Losses = ({ endsLease, lists, hidden }) => html`
  ${lists.length > 0 && html`
    <p>${endsLease ? "Its lease ends too, and with it:" : "It also loses the locks that it has acquired with this one:"}</p>
    <ul aria-label="Further losses">
      ${lists.map(({ title, names, total }) => html`
        <li>
          ${title}: ${names.map((name, i) => html`${i > 0 && ", "}<${Name} name=${name} />`)}
          ${total > names.length && ` and ${count(total - names.length, "other")}`}
        </li>`)}
    </ul>`}
  ${hidden && html`<p>${endsLease
    ? "Its lease ends too, with any keys and locks on it that your user may not read."
    : "It also loses locks that your user may not read."}</p>`}`;

const Reason = ({ on, ...input }) => html`<${Input} title="Reason, for the history of the ${on} and the audit log" required maxlength="256" ...${input} />`;

/** `from` is the ticket at which the page of the holder begins. */
export function Release({ view, name, holder, from }) {
  const [text, setText] = useState("");
  const reason = fromText(text.trim());
  const { on, held } = KINDS[view];
  const preview = usePreview(() => readRelease(view, name, holder, from), ({ endsLease, lists, hidden }) => [endsLease, lists, hidden]);
  const selection = { force: true, token: holder.token, lease: holder.lease };
  return html`
    <${Confirm} title="Release ${label(name)} by force?" verb="Release by force" danger preview=${preview} ready=${reason !== ""}
      line=${command(`${view} release`, [name], { ...selection, reason: reason || "REASON" })}
      run=${(send) => send("DELETE", nameUrl(`/v1/${view}`, name, { ...selection, reason }))}
      conflict="the ${on} or its holder has changed, so nothing was released. Check the new preview" done="${ownerOf(holder)} has lost ${label(name)}.">
      <${Loaded} live=${preview}>${(release) => !release ? html`<p><b>${ownerOf(holder)}</b> no longer has ${held}.</p>` : html`
        <p><b>${ownerOf(holder)}</b> loses ${held}, but may continue its work until it notices. ${release.successor}</p>
        <${Losses} ...${release} />
        <p>Its work can then overlap with that of the next client, unless the resource refuses the old fencing token ${holder.token}.${" "}
          ${release.mayShareToken && "That fencing token stays valid while another holder has it."}</p>`}
      <//>
      <${Reason} on=${on} value=${text} onChange=${setText} />
    <//>`;
}

/** `last` is the grant that has ended last; undefined if the node has forgotten it. */
export function EndDelay({ view, name, last }) {
  const [text, setText] = useState("");
  const reason = fromText(text.trim());
  const { on, held } = KINDS[view];
  async function run(send) {
    const lock = await readStatus(getIfExists, view, name);
    const { history } = await getIfExists(nameUrl(`/v1/${view}`, name, { history: true }));
    if (lock.holder_count > 0 || !(lock.opens_in_ms >= DELAY_LEFT_MILLIS_MIN) || history.at(-1)?.token !== last?.token) {
      throw new Problem(409, { detail: "this delay has ended, or ends in a few seconds, so nothing was changed" });
    }
    await send("DELETE", nameUrl(`/v1/${view}`, name, { force: true, reason }));
  }
  return html`
    <${Confirm} title="End the lock delay of ${label(name)}?" verb="End the delay" danger ready=${reason !== ""} run=${run}
      line=${command(`${view} release`, [name], { force: true, reason: reason || "REASON" })} done="The lock delay of ${label(name)} has ended.">
      <p>The next client can then get ${held} at once.${" "}
        The delay gives ${last ? html`<b>${ownerOf(last)}</b>` : "the last holder"} time to stop: end it only if you know that its work has stopped.</p>
      <${Reason} on=${on} value=${text} onChange=${setText} />
    <//>`;
}
