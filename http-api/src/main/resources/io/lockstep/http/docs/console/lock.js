// One lock, election or semaphore: its holders, its queue and its last holders.
import { nameUrl, read, readIfExists } from "./api.js";
import { command, CommandLine } from "./command.js";
import { Action } from "./dialog.js";
import { duration, elapsed, number } from "./format.js";
import { useLive, useSession } from "./live.js";
import { LockProblems } from "./lock-problems.js";
import { KINDS, ownerCell, timeLeft } from "./locks.js";
import { bytesOf, fromText } from "./names.js";
import { DELAY_LEFT_MILLIS_MIN, EndDelay, readStatus, Release } from "./release.js";
import { link } from "./route.js";
import { Timeline } from "./timeline.js";
import { Badge, Card, html, Loaded, Name, Note, pageOf, Pages, Table, textIfAny } from "./ui.js";
import { Value } from "./value.js";

const userOf = (client) => textIfAny(client.user);

async function readLock(view, name, from) {
  const [lock, { history }] = await Promise.all([readStatus(readIfExists, view, name, from), read(nameUrl(`/v1/${view}`, name, { history: true }))]);
  return { ...lock, history: history.toReversed() };
}

/** A table with some rows of `total`. */
const Clients = ({ title, rows, total = rows.length, action, pages, ...table }) => html`
  <${Card} title=${title} aside=${total > rows.length ? `${number(rows.length)} of ${number(total)}` : action}>
    <${Table} rows=${rows} ...${table} />
    <${Pages} ...${pages} />
  <//>`;

/** The node lists 1,000 holders from the ticket `from` on. The page divides them further. */
function Holders({ route: { view, name, query }, lock }) {
  const session = useSession();
  const mayForce = session.may.name(KINDS[view].on, "admin", name);
  const lease = ({ lease }) =>
    html`<${Name} name=${fromText(lease)} href=${session.may.any("lease", "read") && link("leases", fromText(lease))} />`;
  const columns = {
    [KINDS[view].holder]: ownerCell,
    User: userOf,
    Permits: view === "semaphores" && ((holder) => holder.permits),
    "Held for": (holder) => elapsed(holder.held_for_ms),
    "Time left": (holder) => timeLeft(holder, session),
    "Fencing token": (holder) => holder.token,
    Lease: lease,
    "": mayForce && ((holder) => html`
      <${Action} danger dialog=${() => html`<${Release} view=${view} name=${name} holder=${holder} from=${query.from} />`}>Release by force<//>`),
  };
  const empty = lock.holder_count > 0 ? "The holders of this page have left." : lock.opens_in_ms ? `Nobody. A lock delay keeps it closed for ${duration(lock.opens_in_ms)}.` : "Nobody.";
  const endDelay = mayForce && lock.holder_count === 0 && lock.opens_in_ms >= DELAY_LEFT_MILLIS_MIN && html`
    <${Action} danger dialog=${() => html`<${EndDelay} view=${view} name=${name} last=${lock.history[0]} />`}>End the delay<//>`;
  const { rows, first, next } = pageOf(lock.holders, query.holders);
  const at = (from, holders) => link(view, name, { ...query, from, holders });
  const pages = { first: (first > 0 || query.from) && at(), next: next ? at(query.from, next) : lock.holders_next && at(lock.holders_next) };
  return html`
    <${Clients} title=${view === "elections" ? "Leader" : "Holders"} rows=${rows} pages=${pages} total=${lock.holder_count}
      id=${(holder) => holder.lease} columns=${columns} empty=${empty} action=${endDelay} />`;
}

function Queue({ route: { view, name, query }, lock }) {
  const { rows, first, next } = pageOf(lock.queue, query.queue);
  const at = (queue) => link(view, name, { ...query, queue });
  const columns = {
    Waiter: (waiter, i) => html`<small>${first + i + 1}.</small> ${ownerCell(waiter)} ${waiter.away && html`<${Badge}>disconnected<//>`}`,
    User: userOf,
    Mode: view === "locks" && ((waiter) => waiter.mode),
    Priority: view === "elections" && ((waiter) => waiter.priority),
    Permits: view === "semaphores" && ((waiter) => waiter.permits),
    "Waiting for": (waiter) => duration(waiter.age_ms),
    "Gives up in": (waiter) => duration(waiter.remaining_wait_ms),
  };
  return html`
    <${Clients} title="Queue" rows=${rows} pages=${{ first: first > 0 && at(), next: next && at(next) }} total=${lock.queue_length} id=${(waiter) => waiter.ticket}
      columns=${columns} empty="Nobody waits." />`;
}

function LastHolders({ lock }) {
  const tones = { forced: "bad", expired: "warn" };
  const columns = {
    Holder: ownerCell,
    User: userOf,
    "Held for": (past) => elapsed(past.held_for_ms),
    Ended: (past) => `${duration(past.ended_ms_ago)} ago`,
    "Fencing token": (past) => past.token,
    End: (past) => html`<${Badge} tone=${tones[past.end]}>${past.end}<//> ${textIfAny(past.reason)}`,
  };
  return html`
    <${Clients} title="Last holders" rows=${lock.history} id=${(past) => `${past.token} ${past.lease}`}
      columns=${columns} empty="The node remembers no earlier holder." />`;
}

export function Lock({ route }) {
  const { view, name } = route;
  const { may, hasLeader } = useSession();
  const allowed = may.name(KINDS[view].on, "read", name);
  const live = useLive(async () => allowed && readLock(view, name, route.query.from), [view, name, allowed, route.query.from]);
  const lock = live.data;
  const value = lock && bytesOf(lock, "value");
  return html`
    <div class="title">
      <h1><a href=${link(view)}>${KINDS[view].title}</a> / <${Name} name=${name} /></h1>
      ${lock && html`<${Badge} tone=${lock.holder_count ? "accent" : ""}>${lock.mode === "shared" ? "shared" : lock.state}<//>`}
      ${lock?.limit && html`<small>${number(lock.permits_held)} of ${number(lock.limit)} permits</small>`}
    </div>
    <${Loaded} live=${live}>${() => !lock ? html`<${Note}>Your user may not read this name.<//>` : html`
      <${LockProblems} kind=${KINDS[view].on} name=${name} />
      <${Holders} route=${route} lock=${lock} />
      ${value && html`<${Value} bytes=${value} />`}
      <${Queue} route=${route} lock=${lock} />
      <${Timeline} kind=${KINDS[view].on} route=${route} />
      <${LastHolders} lock=${lock} />
      <${CommandLine} line=${command(`${view} show`, [name], { stale: !hasLeader })} />`}
    <//>`;
}
