// One group of shards: its owners, its workers and its latest changes.
import { keyUrl, read, readIfExists } from "./api.js";
import { Author, historyStart } from "./changes.js";
import { command, CommandLine } from "./command.js";
import { Action } from "./dialog.js";
import { count, duration, number } from "./format.js";
import { useLive, useSession } from "./live.js";
import { timeLeft } from "./locks.js";
import { fromText, visible } from "./names.js";
import { link } from "./route.js";
import { DeleteGroup, DrainWorker, groupUrl, RemoveWorker, Resize } from "./shard-actions.js";
import { Grid, useWorkerIndexes, WorkerLink } from "./shard-grid.js";
import { Badge, Card, Filter, html, Loaded, Name, Note, Table, textIfAny } from "./ui.js";

const ROWS_MAX = 100;
const FAILURES_MAX = 20;
const CHANGES_MAX = 20;
const NUMBERS_MAX = 8;

/** The tones of the states of shards and workers, and of the types of changes. */
const TONES = {
  active: "good", joined: "good", acquired: "good",
  moving: "accent", draining: "accent", resized: "accent",
  away: "warn", reserved: "warn", expired: "warn", "given back": "warn",
  failing: "bad", "long reserved": "bad", overdue: "bad", unowned: "bad", removed: "bad", deleted: "bad",
};

/** A further line of a cell. */
const Detail = ({ children }) => (children ? html`<p><small>${children}</small></p>` : null);

function ChangeType({ type }) {
  const words = type.replaceAll("_", " ");
  return html`<${Badge} tone=${TONES[words]}>${words}<//>`;
}

/**
 * The badges for the shards of a group or a worker that need attention. The node counts an overdue shard as moving too,
 * and a long reserved one as reserved.
 */
const unsettled = ({ failing, given_back: givenBack, moving, overdue, reserved, long_reserved: long = 0, unowned }) =>
  Object.entries({ failing, "given back": givenBack, moving: moving - overdue, overdue, reserved: reserved - long, "long reserved": long, unowned })
    .filter(([, shards]) => shards > 0)
    .map(([state, shards]) => html`<${Badge} tone=${TONES[state]}>${number(shards)} ${state}<//> `);

export function GroupState({ group }) {
  if (group.starts_in_ms !== undefined) {
    return html`<${Badge} tone="accent">starts in ${duration(group.starts_in_ms)}<//>`;
  }
  const badges = unsettled(group);
  if (group.previous_count !== undefined) {
    return html`<${Badge} tone="accent">resizing from ${number(group.previous_count)}<//> ${badges}`;
  }
  return badges.length > 0 ? badges : html`<${Badge} tone=${group.balanced ? "good" : "accent"}>${group.balanced ? "balanced" : "rebalancing"}<//>`;
}

function WorkerState({ worker }) {
  const state = worker.state === "active" && worker.draining ? "draining" : worker.state;
  const broken = state === "active" && worker.given_back > 0 && worker.owned === 0;
  return html`
    ${broken ? html`<${Badge} tone="bad">failing<//>` : html`<${Badge} tone=${TONES[state]}>${state}<//>`}${" "}
    ${worker.crash_loop && html`<${Badge} tone="bad">crash loop<//> `}
    ${worker.waits_ms !== undefined && html`<${Badge}>waits ${duration(worker.waits_ms)}<//> `}
    ${unsettled(worker)}`;
}

function WorkerActions({ name, worker, may }) {
  const drain = worker.draining ? "Stop draining" : "Drain";
  return html`
    ${may.name("shard", "write", name) && worker.state === "active" && html`
      <${Action} name="${drain} ${visible(worker.worker)}" dialog=${() => html`<${DrainWorker} name=${name} worker=${worker} />`}>${drain}<//> `}
    ${may.name("shard", "admin", name) && html`
      <${Action} danger name="Remove ${visible(worker.worker)}" dialog=${() => html`<${RemoveWorker} name=${name} worker=${worker} />`}>Remove<//>`}`;
}

/** The shards that workers gave back, the failing ones first. */
function Failures({ shards, selection }) {
  const rows = shards.filter((shard) => shard.last_error !== undefined).sort((a, b) => b.failing - a.failing);
  const columns = {
    Shard: ({ shard }) => html`<a href=${selection.link({ shard: String(shard) })}>${String(shard)}</a>`,
    State: ({ failing }) => html`<${Badge} tone=${failing ? "bad" : "warn"}>${failing ? "failing" : "given back"}<//>`,
    Owner: ({ worker }) => textIfAny(worker),
    "Failed on": (shard) => html`${textIfAny(shard.failed_worker)}<${Detail}>${duration(shard.failed_ms)} ago<//>`,
    "Last error": (shard) => textIfAny(shard.last_error),
  };
  return rows.length > 0 && html`
    <${Card} title="Failures">
      <${Table} rows=${rows.slice(0, FAILURES_MAX)} id=${({ shard }) => shard} columns=${columns} />
      ${rows.length > FAILURES_MAX && html`<${Note}>The first ${FAILURES_MAX} of ${number(rows.length)}.<//>`}
    <//>`;
}

function Workers({ name, workers, indexes, selection }) {
  const session = useSession();
  const hasWeights = workers.some((worker) => worker.weight > 1);
  const columns = {
    Worker: ({ worker }) => html`<${WorkerLink} worker=${worker} indexes=${indexes} selection=${selection} />`,
    State: (worker) => html`<${WorkerState} worker=${worker} />`,
    Owns: (worker) => number(worker.owned),
    Target: (worker) => html`
      ${number(worker.target)}
      <${Detail}>${hasWeights && `weight ${number(worker.weight)}`}<//><${Detail}>${worker.max && `at most ${number(worker.max)}`}<//>`,
    "Time left": (worker) => html`${timeLeft(worker, session)}<${Detail}>${worker.grace_ms > 0 && `grace ${duration(worker.grace_ms)}`}<//>`,
    Lease: ({ lease, user }) => (lease || user) && html`
      ${lease && html`<${Name} name=${lease} href=${session.may.any("lease", "read") && link("leases", lease)} />`}
      <${Detail}>${user && html`user ${textIfAny(user)}`}<//>`,
    "": ["write", "admin"].some((verb) => session.may.name("shard", verb, name)) &&
      ((worker) => worker.state !== "removed" && html`<${WorkerActions} name=${name} worker=${worker} may=${session.may} />`),
  };
  const { prefix = "" } = selection;
  const rows = workers.filter(({ worker }) => fromText(worker).startsWith(prefix)).sort((a, b) => b.overdue - a.overdue);
  const filter = (prefix || workers.length > ROWS_MAX) &&
    html`<${Filter} name="Workers that start with" value=${prefix} linkTo=${(prefix) => selection.link({ prefix })} />`;
  return html`
    <${Card} title="Workers" aside=${filter}>
      <${Table} rows=${rows.slice(0, ROWS_MAX)} id=${({ worker }) => worker} columns=${columns} empty="No workers are here." />
      ${rows.length > ROWS_MAX && html`<${Note}>The first ${ROWS_MAX} of ${number(rows.length)}. Enter the start of a name to find others.<//>`}
    <//>`;
}

function Assignment({ route: { name, query }, group }) {
  const indexes = useWorkerIndexes(group.workers);
  const selection = { ...query, link: (selected) => link("shards", name, { prefix: query.prefix, ...selected }) };
  return html`
    <${Grid} group=${group} indexes=${indexes} selection=${selection} />
    <${Failures} shards=${group.shards} selection=${selection} />
    <${Workers} name=${name} workers=${group.workers} indexes=${indexes} selection=${selection} />`;
}

function shardsOf({ type, count: total, shards = [] }) {
  if (type === "resized") {
    return `to ${count(total, "shard")}`;
  }
  const others = shards.length > NUMBERS_MAX ? ` and ${number(shards.length - NUMBERS_MAX)} more` : "";
  return shards.length > 0 && `${shards.length === 1 ? "shard" : "shards"} ${shards.slice(0, NUMBERS_MAX).join(", ")}${others}`;
}

function History({ name }) {
  const query = { kind: "shard", order: "newest", limit: CHANGES_MAX };
  const live = useLive(() => read(keyUrl("/v1/changes", name, query)), [name], useSession().revision);
  return html`
    <${Card} title="Latest changes">
      <${Loaded} live=${live}>${(page) => html`
        <ol class="brief">
          ${page.changes.map((change) => html`
            <li class="event">
              <${ChangeType} type=${change.type} /><b>${textIfAny(change.worker)}</b>
              <span>${shardsOf(change)}</span><${Author} change=${change} />
            </li>`)}
        </ol>
        <${Note}>${historyStart(page)}<//>`}
      <//>
    <//>`;
}

export function Group({ route }) {
  const { name } = route;
  const { may, hasLeader } = useSession();
  const allowed = may.name("shard", "read", name);
  const live = useLive(async () => allowed && readIfExists(groupUrl(name)), [name, allowed]);
  const group = live.data;
  return html`
    <div class="title">
      <h1><a href=${link("shards")}>Shards</a> / <${Name} name=${name} /></h1>
      ${group && html`<${GroupState} group=${group} />`}
      ${group && may.name("shard", "admin", name) && html`
        <span class="actions">
          <${Action} dialog=${() => html`<${Resize} name=${name} group=${group} />`}>Resize<//>
          <${Action} danger dialog=${() => html`<${DeleteGroup} name=${name} />`}>Delete<//>
        </span>`}
    </div>
    <${Loaded} live=${live}>${() => !allowed ? html`<${Note}>Your user may not read this group.<//>` : html`
      ${group ? html`<${Assignment} route=${route} group=${group} />` : html`<${Note}>This group does not exist.<//>`}
      <${History} name=${name} />
      <${CommandLine} line=${command("shards show", [name], { stale: !hasLeader })} />`}
    <//>`;
}
