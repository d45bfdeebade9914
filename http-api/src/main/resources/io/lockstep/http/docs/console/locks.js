// Lists the locks, elections or semaphores with the longest wait or hold.
import { read, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { duration, elapsed, number } from "./format.js";
import { useLive, useSession } from "./live.js";
import { LockProblems } from "./lock-problems.js";
import { bytesOf, visible } from "./names.js";
import { whyEmpty } from "./permissions.js";
import { link } from "./route.js";
import { Timeline } from "./timeline.js";
import { AlsoReadable, Badge, Card, Filter, html, Loaded, Name, Note, Table, Tabs, textIfAny } from "./ui.js";

const ROWS_MAX = 100;

/** A user with permissions on more prefixes chooses one of them. */
const PREFIXES_MAX = 5;

export const KINDS = {
  locks: { title: "Locks", on: "lock", holder: "Holder", held: "the lock" },
  elections: { title: "Elections", on: "election", holder: "Leader", held: "the leadership" },
  semaphores: { title: "Semaphores", on: "semaphore", holder: "Holder", held: "its permits" },
};

const held = (lock) => lock.holders[0]?.held_ms ?? -1;
const waited = (lock) => lock.longest_wait_ms ?? -1;

const ORDERS = {
  waited: (a, b) => waited(b) - waited(a) || held(b) - held(a),
  held: (a, b) => held(b) - held(a),
};

/** The name of a holder or a waiter for people. */
export const ownerOf = (client) => visible(client.owner) || (client.lease ? `lease ${visible(client.lease)}` : "no name");

export const ownerCell = (client) => textIfAny(ownerOf(client));

/** Without a leader, the node cannot know whether a lease was renewed. */
export const timeLeft = (lease, session) => (session.hasLeader ? duration(lease.expires_in_ms) : "unknown");

function useLocks(view, prefix, sort, limit) {
  const { prefixes, names } = useSession().may.readable(KINDS[view].on, prefix);
  const live = useLive(async () => {
    const pages = await Promise.all(
      prefixes.slice(0, PREFIXES_MAX).map((prefix) => read(url(`/v1/${view}`, { prefix, sort, limit }))));
    const locks = pages.flatMap((page) => page.items).map((lock) => ({ ...lock, name: bytesOf(lock, "name") }));
    return { locks: locks.sort(ORDERS[sort]).slice(0, limit), count: pages.reduce((sum, page) => sum + page.count, 0) };
  }, [view, prefix, sort]);
  return { live, names, otherPrefixes: prefixes.slice(PREFIXES_MAX) };
}

function holder(lock) {
  if (lock.holders.length === 0) {
    return html`<${Badge}>${lock.opens_in_ms ? `closed for ${duration(lock.opens_in_ms)}` : lock.state}<//>`;
  }
  return html`${ownerCell(lock.holders[0])} <small>${lock.holder_count > 1 && `and ${number(lock.holder_count - 1)} more`}</small>`;
}

function LockTable({ view, locks, prefix = "", brief }) {
  const session = useSession();
  const columns = {
    Name: (lock) => html`<${Name} name=${lock.name} href=${link(view, lock.name)} />`,
    [KINDS[view].holder]: holder,
    User: !brief && ((lock) => textIfAny(lock.holders[0]?.user)),
    Permits: view === "semaphores" && ((lock) => `${number(lock.permits_held)} of ${number(lock.limit)}`),
    "Held for": (lock) => held(lock) >= 0 && elapsed(held(lock)),
    "Time left": !brief && ((lock) => lock.holders[0] && timeLeft(lock.holders[0], session)),
    Waiters: !brief && ((lock) => lock.waiters > 0 && number(lock.waiters)),
    "Longest wait": (lock) => lock.waiters > 0 && html`<${Badge} tone=${view === "elections" ? "" : "warn"}>${duration(waited(lock))}<//>`,
  };
  const empty = whyEmpty(session.may, KINDS[view].on, prefix, view, `No ${view} are in use.`);
  return html`<${Table} rows=${locks} id=${(lock) => lock.name} columns=${columns} empty=${empty} />`;
}

export function LongestLocks() {
  const { live } = useLocks("locks", "", "waited", 5);
  return html`
    <${Card} title="Longest waits and holds" aside=${html`<a href=${link("locks")}>All locks</a>`}>
      <${Loaded} live=${live}>${({ locks }) => html`<${LockTable} view="locks" locks=${locks} brief />`}<//>
    <//>`;
}

export function Locks({ route }) {
  const { view, query } = route;
  const { hasLeader } = useSession();
  const prefix = query.prefix ?? "";
  const sort = query.sort === "held" ? "held" : "waited";
  const { live, names, otherPrefixes } = useLocks(view, prefix, sort, ROWS_MAX);
  const order = (text, value) => [text, link(view, "", { prefix, sort: value }), sort === value];
  const others = [
    ...otherPrefixes.map((prefix) => [`${prefix}*`, link(view, "", { prefix, sort })]),
    ...names.map((name) => [name, link(view, name)]),
  ];
  return html`
    <div class="title">
      <h1>${KINDS[view].title}</h1>
      <${Filter} name="Names that start with" value=${prefix} linkTo=${(prefix) => link(view, "", { prefix, sort })} />
      <${Tabs} name="Order" options=${[order("Longest wait", "waited"), order("Longest held", "held")]} />
    </div>
    <${LockProblems} kind=${KINDS[view].on} prefix=${prefix} />
    <section class="card">
      <${Loaded} live=${live}>${({ locks, count }) => html`
        <${LockTable} view=${view} locks=${locks} prefix=${prefix} />
        ${count > locks.length && html`<${Note}>The first ${locks.length} of ${number(count)}. Enter the start of a name to find others.<//>`}`}
      <//>
      <${AlsoReadable} links=${others} />
    </section>
    <${Timeline} kind=${KINDS[view].on} route=${route} />
    <${CommandLine} line=${command(view, [], { prefix, stale: !hasLeader })} />`;
}
