// Shows what the revert of a prefix or the undo of a revision would change, and applies exactly that.
import { get, keyUrl, url } from "./api.js";
import { command } from "./command.js";
import { Confirm } from "./dialog.js";
import { Diff } from "./diff.js";
import { count, fullTime, list, number, roundedUp } from "./format.js";
import { useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, folderOf, label, visible } from "./names.js";
import { Badge, Field, html, Loaded, Name, Note, Warning } from "./ui.js";

const ROWS_MAX = 50;
const OFFERS_MAX = 5;
export const TONES = { create: "good", update: "accent", delete: "bad", skip: "warn" };

const total = (preview) => preview.created + preview.updated + preview.deleted;

const ZONE = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Names a revision with its time, if the node knows it. */
export const point = (revision, time) => `revision ${revision}${time ? ` of ${fullTime(time)}` : ""}`;

const effects = (preview) => list(
  [[preview.updated, "changes"], [preview.created, "creates"], [preview.deleted, "deletes"]]
    .filter(([keys]) => keys > 0)
    .map(([keys, verb]) => `${verb} ${count(keys, "key")}`));

/** Names what a difference of the values does not show. */
function otherChanges({ action, current, target }) {
  if (!["create", "update"].includes(action)) {
    return "";
  }
  const lease = current?.lease !== target.lease && (target.lease ? `returns to the lease ${visible(target.lease)}` : "becomes permanent");
  const type = current && current.content_type !== target.content_type && `gets the type ${visible(target.content_type ?? "text")}`;
  return list([lease, type].filter(Boolean));
}

/** The changes of a preview. The children describe them. */
function Preview({ preview, children }) {
  const value = (key) => key && bytesOf(key, "value");
  return html`
    <p>${children}${preview.skipped > 0 && ` It cannot restore ${count(preview.skipped, "key")}, whose lease has ended.`}</p>
    <ol class="preview" tabindex="0" aria-label="Changes of the preview">
      ${preview.changes.map((change) => html`
        <li>
          <div class="event"><${Badge} tone=${TONES[change.action]}>${change.action}<//><${Name} name=${bytesOf(change, "key")} /><small>${otherChanges(change)}</small></div>
          ${change.action !== "skip" && html`<${Diff} before=${value(change.current)} after=${value(change.target)} />`}
        </li>`)}
    </ol>
    ${preview.more && html`<${Note}>The first ${preview.changes.length} of ${number(total(preview) + preview.skipped)} keys.<//>`}`;
}

const FROM_BACKUP = ". For an earlier state, use lockstep kv revert --from-backup FILE";

/** Reads a preview. If the history is too short, the error says where it starts. */
const readPreview = (target, beyondHistory = FROM_BACKUP) => get(target).catch((problem) => {
  if (problem.body.code === "compacted") {
    const start = point(problem.body.oldest_revision, roundedUp(problem.body.oldest_time));
    const advice = problem.body.oldest_revision > 1 ? beyondHistory : "";
    problem.message = `the history reaches back only to ${start}${advice}`;
  }
  throw problem;
});

/**
 * Reads the preview of a revert to `to`, from the address that `urlOf` returns for a query. If `to` is
 * the period `proposed` and the history is shorter, the preview goes back to its start.
 */
export async function readRevert(urlOf, to, proposed, beyondHistory) {
  const read = (query) => readPreview(urlOf({ ...query, limit: ROWS_MAX }), beyondHistory);
  try {
    return await read({ to, time_zone: ZONE });
  } catch (problem) {
    if (problem.body.code !== "compacted" || to !== proposed || /^\d+$/.test(to)) {
      throw problem;
    }
    return { ...(await read({ to_revision: problem.body.oldest_revision })), isShortened: true };
  }
}

export const Shortened = ({ preview }) => preview.isShortened && html`<${Note}>The history is shorter than this period, so the revert goes back to its start.<//>`;

/** Undoes all changes of one revision, also those outside the folder `prefix` that the user sees. */
export function Undo({ revision, prefix }) {
  const { may, openDialog } = useSession();
  const [round, setRound] = useState(0);
  const live = useLive(() => readPreview(url(`/v1/undo/${revision}`, { limit: ROWS_MAX })), [round], 0);
  const preview = live.data;
  const changed = live.problem?.body?.code === "keys-changed" ? bytesOf(live.problem.body, "key") : undefined;
  const folder = changed !== undefined && (prefix || folderOf(changed) || changed);
  const undone = preview && `${point(revision, preview.time)}${preview.author ? ` by ${visible(preview.author)}` : ""}`;
  return html`
    <${Confirm} title="Undo revision ${revision}?" verb="Undo" danger run=${(send) => send("POST", `/v1/undo/${revision}`)}
      ready=${Boolean(preview) && total(preview) > 0} done="Undid revision ${revision}." line=${command("kv undo", [String(revision)])}
      conflict="a key has changed since the preview, so nothing was undone" onConflict=${() => setRound(round + 1)}>
      ${changed !== undefined ? html`
        <${Warning}>The key <${Name} name=${changed} /> has changed since revision ${revision}, so this revision cannot be undone alone.<//>
        ${may?.prefix("key", "write", folder) && html`
          <p>
            <button type="button" onClick=${() => openDialog(html`<${Revert} prefix=${folder} to=${String(revision - 1)} />`)}>Revert a folder instead</button>
          </p>`}` : html`
        <${Loaded} live=${live}>${() => html`
          <${Preview} preview=${preview}>
            ${total(preview) > 0
              ? html`This undoes ${undone}, in all folders. It <b>${effects(preview)}</b>. Watchers see it at once.`
              : html`Nothing of ${undone} can be undone.`}
          <//>`}
        <//>`}
    <//>`;
}

/** The widest prefixes below `prefix` that have changes of the preview, and lack the key `busy`. */
function narrowerPrefixes(prefix, busy, preview) {
  const beside = (key) => {
    let end = prefix.length;
    do {
      end = key.indexOf("/", end) + 1 || key.length;
    } while (end < key.length && busy.startsWith(key.slice(0, end)));
    return key.slice(0, end);
  };
  const prefixes = preview.changes.map((change) => beside(bytesOf(change, "key"))).filter((each) => !busy.startsWith(each));
  return [...new Set(prefixes)].slice(0, OFFERS_MAX);
}

export function Revert(initial) {
  const [prefix, setPrefix] = useState(initial.prefix);
  const [typed, setTo] = useState(initial.to);
  const [round, setRound] = useState(0);
  const [typing, setTyping] = useState(false);
  const [busy, setBusy] = useState();
  const to = typed.trim();
  // The preview stays as the user has seen it. The node refuses the revert if keys change after it.
  const live = useLive(async () => to && readRevert((query) => keyUrl("/v1/revert/", prefix, query), to, initial.to), [prefix, to, round], 0);
  const preview = live.data;
  const scope = prefix ? html`under <${Name} name=${prefix} />` : html`<b>in the whole cluster</b>`;
  const back = preview && `back to ${point(preview.to_revision, preview.to_time)}`;
  const run = (send) =>
    send("POST", keyUrl("/v1/revert/", prefix, { all: prefix === "" && "true" }), { to_revision: preview.to_revision, preview_revision: preview.revision });
  const entered = (set) => (value) => {
    set(value);
    setTyping(false);
  };
  function conflict({ body }) {
    const key = bytesOf(body, "key");
    setBusy(key);
    return `${key === undefined ? "keys have" : `the key ${label(key)} has`} changed since the preview, so nothing was reverted. Check the new preview`;
  }
  const offers = preview && busy?.startsWith(prefix) ? narrowerPrefixes(prefix, busy, preview) : [];
  return html`
    <${Confirm} title="Revert ${prefix ? label(prefix) : "all keys"}?" verb="Revert" danger run=${run}
      ready=${!typing && Boolean(preview) && total(preview) > 0} done=${preview && `Reverted ${count(total(preview), "key")}.`}
      line=${command("kv revert", [prefix], { to: preview?.to_revision ?? to, all: prefix === "" })}
      conflict=${conflict} onConflict=${() => setRound(round + 1)}>
      <div class="fields" onInput=${() => setTyping(true)}>
        <label>Keys that start with <${Field} value=${prefix} onChange=${entered(setPrefix)} /></label>
        <label>Back to a revision, 05:46, or 15m ago <${Field} value=${typed} onChange=${entered(setTo)} /></label>
      </div>
      <${Loaded} live=${live}>${() => preview && html`
        <${Shortened} preview=${preview} />
        <${Preview} preview=${preview}>
          ${total(preview) > 0
            ? html`This <b>${effects(preview)}</b> ${scope} in one revision, ${back}. Watchers see it at once.`
            : html`Nothing ${scope} can be changed ${back}.`}
          ${preview.requested_time && ` That was the state at ${fullTime(preview.requested_time)}.`}
        <//>`}
      <//>
      ${offers.length > 0 && html`
        <p class="offers">
          If <${Name} name=${busy} /> keeps changing, revert only a part:
          ${offers.map((offer) => html` <button type="button" onClick=${() => setPrefix(offer)}>${label(offer)}</button>`)}
        </p>`}
    <//>`;
}
