// Shows what a revert of a prefix would change, and applies exactly that.
import { get, keyUrl, post } from "./api.js";
import { command } from "./command.js";
import { Confirm } from "./dialog.js";
import { Diff } from "./diff.js";
import { count, list, number } from "./format.js";
import { useState } from "./lib/hooks.js";
import { useLive } from "./live.js";
import { bytesOf, label } from "./names.js";
import { Badge, Field, html, Loaded, Name, Note } from "./ui.js";

const ROWS_MAX = 50;
const TONES = { create: "good", update: "accent", delete: "bad", skip: "warn" };

const total = (preview) => preview.created + preview.updated + preview.deleted;

/** The parameter for a revision, a duration or a time. A time without a zone is in that of the browser. */
function target(to) {
  if (/^\d+$/.test(to)) {
    return { to_revision: to };
  }
  const date = /^\d{4}-\d\d-\d\d[ T]\d/.test(to) ? new Date(to.replace(" ", "T")) : undefined;
  return { to_time: date?.getTime() ? date.toISOString() : to };
}

function Preview({ prefix, preview }) {
  const effects = [[preview.updated, "changes"], [preview.created, "creates"], [preview.deleted, "deletes"]]
    .filter(([keys]) => keys > 0)
    .map(([keys, verb]) => `${verb} ${count(keys, "key")}`);
  const value = (key) => key && bytesOf(key, "value");
  const scope = prefix ? html`under <${Name} name=${prefix} />` : html`<b>in the whole cluster</b>`;
  return html`
    <p>
      ${total(preview) > 0
        ? html`This <b>${list(effects)}</b> ${scope} in one revision, back to revision ${preview.to_revision}. Watchers see it at once.`
        : html`Nothing ${scope} can be changed back to revision ${preview.to_revision}.`}
      ${preview.skipped > 0 && ` It cannot restore ${count(preview.skipped, "key")}, whose lease has ended.`}
    </p>
    <ol class="preview" tabindex="0" aria-label="Changes of the revert">
      ${preview.changes.map((change) => html`
        <li>
          <div class="event"><${Badge} tone=${TONES[change.action]}>${change.action}<//><${Name} name=${bytesOf(change, "key")} /></div>
          ${change.action !== "skip" && html`<${Diff} before=${value(change.current)} after=${value(change.target)} />`}
        </li>`)}
    </ol>
    ${preview.more && html`<${Note}>The first ${preview.changes.length} of ${number(total(preview) + preview.skipped)} keys.<//>`}`;
}

export function Revert(initial) {
  const [prefix, setPrefix] = useState(initial.prefix);
  const [typed, setTo] = useState(initial.to);
  const [round, setRound] = useState(0);
  const [typing, setTyping] = useState(false);
  const to = typed.trim();
  // The preview stays as the user has seen it. The node refuses the revert if keys change after it.
  const live = useLive(() => get(keyUrl("/v1/revert/", prefix, { ...target(to), limit: ROWS_MAX })), [prefix, to, round], 0);
  const preview = live.data;
  const run = () =>
    post(keyUrl("/v1/revert/", prefix, { all: prefix === "" && "true" }), { to_revision: preview.to_revision, preview_revision: preview.revision });
  const entered = (set) => (value) => {
    set(value);
    setTyping(false);
  };
  return html`
    <${Confirm} title="Revert ${prefix ? label(prefix) : "all keys"}?" verb="Revert" danger run=${run}
      ready=${!typing && Boolean(preview) && total(preview) > 0} done=${preview && `Reverted ${count(total(preview), "key")}.`}
      line=${command("kv revert", [prefix], { to: preview?.to_revision ?? to, all: prefix === "" })}
      conflict="keys have changed since the preview, so nothing was reverted. Check the new preview" onConflict=${() => setRound(round + 1)}>
      <div class="fields" onInput=${() => setTyping(true)}>
        <label>Keys that start with <${Field} value=${prefix} onChange=${entered(setPrefix)} /></label>
        <label>Back to a revision, a time, or 15m ago <${Field} value=${typed} onChange=${entered(setTo)} /></label>
      </div>
      <${Loaded} live=${live}>${() => html`<${Preview} prefix=${prefix} preview=${preview} />`}<//>
    <//>`;
}
