// Lists the sequences and the pools of worker ids, and sets the maximum and the next id of a sequence.
import { read, url, verbUrl } from "./api.js";
import { command, CommandLine } from "./command.js";
import { Action, Confirm } from "./dialog.js";
import { count, fullTime, number } from "./format.js";
import { useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, fromText, label } from "./names.js";
import { link } from "./route.js";
import { Badge, Card, Choices, Filter, html, Input, Loaded, Meter, Name, Pages, Partial, Table, textIfAny, Warning } from "./ui.js";

const ROWS_MAX = 100;
const HOLDERS_MAX = 10;
const PAGE_MAX = 1000;

/** The view reads all sequences, so that it can put the fullest first. */
const TICKS = 5;

const FORCE = "Lower the sequence if it is past this id";
const TONES = { active: "good", leaped: "warn", waiting: "bad", exhausted: "bad" };

/** Ids can exceed the integers that a number keeps exact. */
const id = (text) => text && number(BigInt(text));

function withUse(sequence) {
  const { state, max, reserved_below: end, backup_next: inBackup } = sequence;
  const share = max && (Number(state === "waiting" ? inBackup : end) - 1) / Number(max);
  return { ...sequence, share, state: state === "active" && max && BigInt(end) > BigInt(max) ? "exhausted" : state };
}

/** A sequence that waits gives no ids either. */
const fullness = ({ state, share }) => (state === "waiting" ? 2 : (share ?? -1));

async function readAll(path, prefix) {
  const items = [];
  let page;
  do {
    page = await read(url(path, { prefix, limit: PAGE_MAX, after: page && fromText(page.next) }));
    items.push(...page.items.map((item) => ({ ...item, name: bytesOf(item, "name") })));
  } while (page.more);
  return items;
}

/** The digits of a typed id; "" for an empty field, and null for text that is no id. */
function digitsOf(typed) {
  const text = typed.trim();
  return /^(\d*|\d{1,3}(,\d{3})+)$/.test(text) ? text.replaceAll(",", "") : null;
}

function SetSequence({ sequence: { name, state, max: oldMax, reserved_below: end } }) {
  const [typedMax, setMax] = useState(oldMax ?? "");
  const [typedNext, setNext] = useState("");
  const [chosen, setChosen] = useState([]);
  const [wantedMax, next] = [typedMax, typedNext].map(digitsOf);
  const max = wantedMax === oldMax ? "" : wantedMax;
  const force = Boolean(next) && chosen.includes(FORCE);
  const run = (send) => send("POST", verbUrl("/v1/ids", name, "set"), { max: max || undefined, next: next || undefined, force });
  const done = (result) => (result.state === "waiting"
    ? `${label(name)} still refuses ids.`
    : `${label(name)} has reserved the ids below ${id(result.reserved_below)}.`);
  return html`
    <${Confirm} title="Set ${label(name)}" verb=${force ? "Set by force" : "Set"} danger=${force} run=${run} done=${done}
      ready=${max !== null && next !== null && Boolean(max || next)} line=${command("id set", [name], { next: next ?? "", max: max ?? "", force })}>
      <p>${state === "waiting"
        ? "After a restore, the sequence refuses ids. To end that, give the next unused id of your database, and lower the sequence to it."
        : `The sequence has reserved the ids below ${id(end)}.`}</p>
      <div class="fields">
        <${Input} title="Maximum" name="max" inputmode="numeric" aria-invalid=${max === null} value=${typedMax} onChange=${setMax} />
        <${Input} title="Next id. Leave it empty to keep it" name="next" inputmode="numeric" aria-invalid=${next === null} value=${typedNext} onChange=${setNext} />
      </div>
      ${next && html`<${Choices} title="After a restore or a mistake" options=${[FORCE]} chosen=${chosen} onChange=${setChosen} />`}
      ${force && html`<${Warning}>The sequence repeats each id from ${id(next)} on that it has returned before. Stop its clients first.<//>`}
    <//>`;
}

function Sequences({ prefix, after }) {
  const { may, tick, notice } = useSession();
  const live = useLive(
    async () => (await readAll("/v1/ids", prefix)).map(withUse).sort((a, b) => fullness(b) - fullness(a)), [prefix], `${Math.floor(tick / TICKS)} ${notice}`);
  const start = Number(after) || 0;
  const columns = {
    Sequence: ({ name }) => html`<${Name} name=${name} />`,
    State: ({ state }) => html`<${Badge} tone=${TONES[state]}>${state}<//>`,
    "Reserved below": (sequence) => sequence.state !== "waiting" && id(sequence.reserved_below),
    "Next in backup": (sequence) => id(sequence.backup_next),
    Maximum: ({ max }) => id(max) ?? "none",
    Used: ({ share }) => share !== undefined && html`<${Meter} share=${share} />`,
    "": (sequence) => may.name("sequence", "admin", sequence.name) && html`
      <${Action} name="Set ${label(sequence.name)}" dialog=${() => html`<${SetSequence} sequence=${sequence} />`}>Set<//>`,
  };
  return html`
    <${Card} title="Sequences" aside=${live.data && count(live.data.length, "sequence")}>
      <${Partial} may=${may} on="sequence" prefix=${prefix} objects="sequences" />
      <${Loaded} live=${live}>${(all) => html`
        <${Table} rows=${all.slice(start, start + ROWS_MAX)} id=${({ name }) => name} columns=${columns} empty="No sequences are here." />
        <${Pages} first=${after && link("ids", "", { prefix })} next=${all.length > start + ROWS_MAX && link("ids", "", { prefix, after: start + ROWS_MAX })} />`}
      <//>
    <//>`;
}

function Pools({ prefix }) {
  const { may } = useSession();
  const live = useLive(() => read(url("/v1/worker-ids", { prefix, limit: ROWS_MAX })), [prefix]);
  const holder = ({ id: worker, lease, user }) => html`
    <li><b>id ${worker}</b> <${Name} name=${fromText(lease)} href=${may.any("lease", "read") && link("leases", fromText(lease))} /> <small>${textIfAny(user)}</small></li>`;
  const columns = {
    Pool: (pool) => html`<${Name} name=${bytesOf(pool, "name")} />`,
    Leased: (pool) => `${number(pool.holder_count)} of ${number(2 ** pool.bits)}`,
    "In quarantine": (pool) => pool.quarantined > 0 && number(pool.quarantined),
    Epoch: (pool) => pool.epoch_ms !== undefined && fullTime(pool.epoch_ms),
    Holders: ({ holders, holder_count: total }) => total > 0 && html`
      <ul>${holders.slice(0, HOLDERS_MAX).map(holder)}${total > HOLDERS_MAX && html`<li><small>and ${number(total - HOLDERS_MAX)} more</small></li>`}</ul>`,
  };
  return html`
    <${Card} title="Pools of worker ids" aside=${live.data?.more && `the first ${ROWS_MAX}`}>
      <${Partial} may=${may} on="worker" prefix=${prefix} objects="pools" />
      <${Loaded} live=${live}>${(page) => html`<${Table} rows=${page.items} id=${(pool) => bytesOf(pool, "name")} columns=${columns} empty="No pools are here." />`}<//>
    <//>`;
}

export function Ids({ route: { query: { prefix = "", after } } }) {
  const { may } = useSession();
  return html`
    <div class="title">
      <h1>Ids</h1>
      <${Filter} name="Names that start with" value=${prefix} linkTo=${(prefix) => link("ids", "", { prefix })} />
    </div>
    ${may.any("sequence", "read") && html`<${Sequences} prefix=${prefix} after=${after} />`}
    ${may.any("worker", "read") && html`<${Pools} prefix=${prefix} />`}
    <${CommandLine} line=${command("id list", prefix ? [prefix] : [])} />`;
}
