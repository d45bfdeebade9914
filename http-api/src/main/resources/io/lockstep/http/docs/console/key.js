// One key: its value, its author and its history.
import { readIfExists } from "./api.js";
import { Author, historyStart, readChanges, What } from "./changes.js";
import { CommandLine, keyCommand } from "./command.js";
import { Action } from "./dialog.js";
import { Diff } from "./diff.js";
import { Delete, Edit, readKey } from "./edit.js";
import { time } from "./format.js";
import { useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { fromText, visible } from "./names.js";
import { link } from "./route.js";
import { Card, Facts, html, Loaded, Name, Note } from "./ui.js";
import { Value } from "./value.js";

const HISTORY_STEP = 20;

function History({ name, current }) {
  const mayWrite = useSession().may.name("key", "write", name);
  const [after, setAfter] = useState();
  const live = useLive(() => readChanges(name, { after }, HISTORY_STEP), [name, after], current?.mod_revision ?? 0);
  const restore = (version, title, text) => mayWrite && version?.value !== undefined && version.value !== current?.value && html`
    <${Action} name=${title} dialog=${() => html`<${Edit} name=${name} current=${current} restored=${version} />`}>${text}<//>`;
  // Only the oldest change has a previous value that no other entry offers.
  const isOldest = (change) => !live.data.next && change === live.data.changes.at(-1);
  const entry = (change) => html`
    <li key=${change.revision}>
      <div class="event">
        <${What} change=${change} /><${Author} change=${change} />
        <span class="actions">
          ${restore(change, `Restore revision ${change.revision}`, "Restore")}
          ${isOldest(change) && restore(change.previous, `Restore the value before revision ${change.revision}`, "Restore the value before")}
        </span>
      </div>
      <${Diff} before=${change.previous?.value} after=${change.value} />
    </li>`;
  return html`
    <${Card} title="History">
      <${Loaded} live=${live}>${(page) => html`
        <ol class="timeline">${page.changes.map(entry)}</ol>
        ${!page.next && !page.changes.some((change) => change.version === 1) && html`<${Note}>${historyStart(page)}<//>`}
        ${(after || page.next) && html`
          <p class="pages">
            ${after && html`<button type="button" onClick=${() => setAfter(undefined)}>Newest changes</button>`}
            ${page.next && html`<button type="button" onClick=${() => setAfter(page.next)}>Older changes</button>`}
          </p>`}`}
      <//>
    <//>`;
}

function Summary({ name, current }) {
  const { may } = useSession();
  const lease = current?.lease && fromText(current.lease);
  const facts = current && {
    "Changed by": current.time ? visible(current.author ?? "the cluster") : "not recorded",
    "Changed at": current.time && time(current.time),
    Revision: current.mod_revision,
    Version: current.version,
    Type: current.content_type,
    Lease: lease && html`<${Name} name=${lease} href=${may.any("lease", "read") && link("leases", lease)} />`,
  };
  return html`
    <section class="card" aria-label="Key">
      <header>
        <h2><${Name} name=${name} /></h2>
        ${current && may.name("key", "write", name) && html`
          <div class="aside">
            <${Action} dialog=${() => html`<${Edit} name=${name} current=${current} />`}>Edit<//>
            <${Action} danger dialog=${() => html`<${Delete} name=${name} current=${current} />`}>Delete<//>
          </div>`}
      </header>
      ${current ? html`<${Facts} of=${facts} />` : html`<${Note}>This key does not exist.<//>`}
    </section>`;
}

export function Key({ name }) {
  const { may, revision, hasLeader } = useSession();
  const allowed = may.name("key", "read", name);
  const live = useLive(async () => (allowed ? readKey(readIfExists, name) : null), [name, allowed], revision);
  if (!allowed) {
    return html`<${Note}>Your user may not read this key.<//>`;
  }
  return html`
    <${Loaded} live=${live}>${(current) => html`
      <${Summary} name=${name} current=${current} />
      ${current && html`<${Value} bytes=${current.value} />`}
      <${History} name=${name} current=${current} />
      <${CommandLine} line=${keyCommand("kv history", [name], { stale: !hasLeader })} />`}
    <//>`;
}
