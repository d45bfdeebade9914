// Lists the leases, and shows what one lease holds.
import { nameUrl, read, readIfExists, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { duration, number } from "./format.js";
import { useLive, useSession } from "./live.js";
import { timeLeft } from "./locks.js";
import { bytesOf, elementOf, fromText } from "./names.js";
import { keyLink, link } from "./route.js";
import { Badge, Card, Facts, Filter, html, Loaded, Name, Note, pageOf, Pages, Table, Text, textIfAny } from "./ui.js";

const ROWS_MAX = 100;

const linkIn = (view) => (name) => link(view, name);

/** The lists of a lease, each with its title and the address of an element. */
export const ATTACHED = {
  keys: ["Keys", keyLink],
  locks: ["Locks", linkIn("locks")],
  elections: ["Elections", linkIn("elections")],
  semaphores: ["Semaphores", linkIn("semaphores")],
  waiting_for: ["Waits for locks", linkIn("locks")],
  candidacies: ["Candidate in elections", linkIn("elections")],
  waiting_for_permits: ["Waits for permits", linkIn("semaphores")],
};

function labels(lease) {
  const entries = Object.entries(lease.labels);
  return entries.length > 0 && entries.map(([name, value]) => html`<${Badge}><${Text} of="${name}=${value}" /><//> `);
}

/** The first objects of a lease, and the number of the others. */
function contents({ preview = [], key_count: keys, lock_count: locks = 0 }) {
  const others = keys + locks - preview.filter(({ kind }) => kind !== "shard").length;
  const entry = (object) => {
    const name = bytesOf(object, "name");
    const href = object.kind === "key" ? keyLink(name) : link(`${object.kind}s`, name);
    return html`<li><small>${object.waiting && "waits for "}${object.kind}</small> <${Name} name=${name} href=${href} /></li>`;
  };
  return preview.length > 0 && html`<ul>${preview.map(entry)}${others > 0 && html`<li><small>and ${number(others)} more</small></li>`}</ul>`;
}

function groupOf({ preview = [] }) {
  const group = preview.find(({ kind }) => kind === "shard");
  const name = group && bytesOf(group, "name");
  return name && html`<${Name} name=${name} href=${link("shards", name)} />`;
}

function Attached({ route: { name: id, query }, field, names }) {
  const [title, linkTo] = ATTACHED[field];
  const { rows, first, next } = pageOf(names, query[field]);
  const at = (offset) => link("leases", id, { ...query, [field]: offset });
  return names.length > 0 && html`
    <${Card} title=${title} aside=${names.length > rows.length && `${number(first + 1)} to ${number(first + rows.length)} of ${number(names.length)}`}>
      <ul class="entries">
        ${rows.map(elementOf).map((name) => html`<li><${Name} name=${name} href=${linkTo(name)} /></li>`)}
      </ul>
      <${Pages} first=${first > 0 && at()} next=${next && at(next)} />
    <//>`;
}

function Lease({ route }) {
  const id = route.name;
  const session = useSession();
  const live = useLive(() => readIfExists(nameUrl("/v1/leases", id, { attached: true })), [id]);
  const facts = (lease) => ({
    User: textIfAny(lease.user),
    Owner: textIfAny(lease.owner),
    "Time left": timeLeft(lease, session),
    TTL: duration(lease.ttl_ms),
    Keys: number(lease.key_count),
    "Group of shards": groupOf(lease),
    Labels: labels(lease),
  });
  return html`
    <div class="title"><h1><a href=${link("leases")}>Leases</a> / <${Name} name=${id} /></h1></div>
    <${Loaded} live=${live}>${(lease) => !lease ? html`<${Note}>This lease has ended, or never existed.<//>` : html`
      <section class="card"><${Facts} of=${facts(lease)} /></section>
      ${Object.keys(ATTACHED).map((field) => html`<${Attached} route=${route} field=${field} names=${lease[field]} />`)}`}
    <//>
    <${CommandLine} line=${command("lease show", [id], { stale: !session.hasLeader })} />`;
}

/** The text of the filter is an id if a lease has it, and otherwise a label. */
async function readLeases(query) {
  const id = query.label.trim().toLowerCase();
  const lease = /^[0-9a-f]{17,32}$/.test(id) && (await read(nameUrl("/v1/leases", id)).catch(() => null));
  return lease ? { leases: [lease] } : read(url("/v1/leases", { ...query, limit: ROWS_MAX }));
}

function LeaseList({ query: { label = "", after } }) {
  const session = useSession();
  const mine = !session.may.any("lease", "read");
  const live = useLive(() => readLeases({ label, after, mine }), [label, after, mine]);
  const columns = {
    Lease: ({ id }) => html`<${Name} name=${fromText(id)} href=${link("leases", fromText(id))} />`,
    User: (lease) => textIfAny(lease.user),
    Owner: (lease) => textIfAny(lease.owner),
    Contents: contents,
    "Time left": (lease) => timeLeft(lease, session),
    TTL: (lease) => duration(lease.ttl_ms),
    Keys: (lease) => number(lease.key_count),
    Labels: labels,
  };
  return html`
    <div class="title">
      <h1>${mine ? "Your leases" : "Leases"}</h1>
      <${Filter} name="An id, label or label=value" value=${label} linkTo=${(label) => link("leases", "", { label })} />
    </div>
    <section class="card">
      <${Loaded} live=${live}>${(page) => html`
        <${Table} rows=${page.leases} id=${(lease) => lease.id} columns=${columns} empty="No leases are here." />
        <${Pages} first=${after && link("leases", "", { label })} next=${page.more && link("leases", "", { label, after: fromText(page.next) })} />`}
      <//>
    </section>
    <${CommandLine} line=${command("lease list", [], { label, mine, stale: !session.hasLeader })} />`;
}

export const Leases = ({ route }) => (route.name ? html`<${Lease} route=${route} />` : html`<${LeaseList} query=${route.query} />`);
