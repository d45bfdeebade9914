// Shows keys as folders, beside the selected key or the latest changes in the folder.
import { keyUrl, read } from "./api.js";
import { LatestChanges } from "./changes.js";
import { command, CommandLine } from "./command.js";
import { Action } from "./dialog.js";
import { Edit } from "./edit.js";
import { Key } from "./key.js";
import { useRef } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, elementOf, folderOf, label } from "./names.js";
import { whyEmpty } from "./permissions.js";
import { Revert } from "./revert.js";
import { link } from "./route.js";
import { Filter, html, Loaded, Note, Pages } from "./ui.js";

const ROWS_MAX = 100;

/** Reads one page. A user who may not read the whole prefix gets the parts that it may read. */
async function readFolder(may, prefix, after) {
  if (!may.prefix("key", "read", prefix)) {
    const { prefixes, names } = may.readable("key", prefix);
    return { folders: prefixes, keys: names };
  }
  const page = await read(keyUrl("/v1/kv/", prefix, { keys: true, delimiter: "/", limit: ROWS_MAX, after }));
  return { folders: page.prefixes.map(elementOf), keys: page.keys.map(elementOf), next: bytesOf(page, "next") };
}

function Path({ folder }) {
  const parts = folder.match(/[^/]*\//g) ?? [];
  const step = (part, i) =>
    html` / <a class="name" href=${link("keys", parts.slice(0, i + 1).join(""))}>${label(part.slice(0, -1) || part)}</a>`;
  return html`<h1><a href=${link("keys")}>Keys</a>${parts.map(step)}</h1>`;
}

function Entries({ page, prefix, query }) {
  const { may } = useSession();
  const short = (name) => label(name.slice(folderOf(prefix).length) || name);
  if (page.folders.length + page.keys.length === 0 && !page.next) {
    return html`<${Note}>${whyEmpty(may, "key", prefix, "keys", "No keys are here.")}<//>`;
  }
  return html`
    <ul class="entries">
      ${page.folders.map((name) => html`<li key="folder ${name}"><a class="name folder" href=${link("keys", name)}>${short(name)}</a></li>`)}
      ${page.keys.map((key) => html`
        <li key="key ${key}">
          <a class="name" href=${link("keys", prefix, { after: query.after, key })} aria-current=${key === query.key ? "true" : undefined}>${short(key)}</a>
        </li>`)}
    </ul>
    <${Pages} first=${query.after && link("keys", prefix)} next=${page.next && link("keys", prefix, { after: page.next })} />`;
}

/** A typed slash opens a folder, but the text stays relative to the folder in which the user began to type. */
function NameFilter({ prefix }) {
  const typed = useRef();
  // The address follows the field a moment later, so the prefix before the last change also counts.
  const folder = typed.current?.prefixes.includes(prefix) ? typed.current.folder : folderOf(prefix);
  const linkTo = (start) => {
    typed.current = { folder, prefixes: [prefix, folder + start] };
    return link("keys", folder + start);
  };
  return html`<${Filter} key=${folder} name="Names that start with" value=${prefix.slice(folder.length)} linkTo=${linkTo} />`;
}

export function Keys({ route: { name: prefix, query } }) {
  const { may, revision, hasLeader } = useSession();
  const live = useLive(() => readFolder(may, prefix, query.after), [prefix, query.after], revision);
  const mayWrite = may.prefix("key", "write", prefix);
  return html`
    <div class="title">
      <${Path} folder=${folderOf(prefix)} />
      ${mayWrite && html`<${Action} dialog=${() => html`<${Edit} name=${prefix} />`}>New key<//>`}
      ${mayWrite && prefix && may.prefix("key", "read", prefix) &&
        html`<${Action} dialog=${() => html`<${Revert} prefix=${prefix} to="15m" />`}>Revert folder<//>`}
    </div>
    <div class="split ${query.key ? "selected" : ""}">
      <section class="card" aria-label="Folder">
        <header><${NameFilter} prefix=${prefix} /></header>
        <${Loaded} live=${live}>${(page) => html`<${Entries} page=${page} prefix=${prefix} query=${query} />`}<//>
      </section>
      <div class="stack">
        ${query.key ? html`<${Key} key=${query.key} name=${query.key} />` : html`
          <${LatestChanges} prefix=${prefix} limit=${10} withValues />
          <${CommandLine} line=${command("kv list", prefix ? [prefix] : [], { stale: !hasLeader })} />`}
      </div>
    </div>`;
}
