// Shows who has changed the znodes of ZooKeeper's tree, and reverts a subtree after a preview.
import { get } from "./api.js";
import { Author, historyStart } from "./changes.js";
import { CommandLine } from "./command.js";
import { Action, Confirm } from "./dialog.js";
import { Diff } from "./diff.js";
import { count, number } from "./format.js";
import { useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { fromText, label, visible } from "./names.js";
import { point, readRevert, Shortened, TONES } from "./revert.js";
import { aclText, dataOf, Hidden, mayUseSubtree, nodeLink, NodeName, treeCommand, treeUrl } from "./tree-api.js";
import { extentOf } from "./tree-deletion.js";
import { SessionName } from "./tree-sessions.js";
import { Badge, Card, Field, html, Loaded, Name, Note, Pages, Tabs } from "./ui.js";

const ROWS_MAX = 50;

const EVENTS = {
  create: ["good", "created"],
  "set-data": ["accent", "data changed"],
  "set-acl": ["accent", "ACL changed"],
  delete: ["bad", "deleted"],
  expire: ["warn", "expired"],
};

const REASONS = {
  "node-changed": "It has changed after the preview.",
  ephemeral: "An ephemeral znode has its path now.",
  "parent-missing": "Its parent is ephemeral, or does not return.",
  "acl-denied": "An ACL forbids the change.",
};

const Difference = ({ before, after }) => before !== after && html`<${Diff} before=${before} after=${after} />`;

const aclLine = (node) => node?.acl && fromText(`ACL ${aclText(node.acl)}`);

const total = (totals) => totals.created + totals.updated;

/** Applies each step of a revert, and returns the number of reverted nodes. */
async function revert(send, path, preview, onlyDeleted) {
  const body = { to_revision: preview.to_revision, preview_revision: preview.revision };
  let reverted = 0;
  let from;
  do {
    const step = await send("POST", treeUrl("revert", path, { all: path === "/" && "true", only_deleted: onlyDeleted }), { ...body, from }).catch((problem) => {
      problem.message += reverted > 0 ? `. The revert has stopped after ${count(reverted, "znode")}: confirm again to continue` : "";
      throw problem;
    });
    reverted += total(step);
    from = step.next;
  } while (from !== undefined);
  return reverted;
}

const Preview = ({ path, preview }) => html`
  <p>
    ${total(preview) > 0
      ? html`This <b>creates ${count(preview.created, "znode")} and changes ${number(preview.updated)}</b>`
      : "Nothing can be changed"} in <${Name} name=${path} />, back to ${point(preview.to_revision, preview.to_time)}.
    ${total(preview) > 0 && " It deletes nothing, and restores no ephemeral znode. Watchers see it at once."}
    ${preview.skipped > 0 && ` It skips ${count(preview.skipped, "znode")}.`}
  </p>
  <ol class="preview" tabindex="0" aria-label="Changes of the preview">
    ${preview.changes.map(({ action, path, reason, current, target }) => html`
      <li>
        <div class="event">
          <${Badge} tone=${TONES[action]}>${action}<//><${Name} name=${fromText(path)} />
          <small>${reason ? REASONS[reason] : action === "create" && visible(aclText(target.acl) ?? "")}</small>
        </div>
        <${Difference} before=${dataOf(current)} after=${dataOf(target)} />
        ${action === "update" && html`<${Difference} before=${aclLine(current)} after=${aclLine(target)} />`}
      </li>`)}
  </ol>
  ${preview.more && html`<${Note}>The first ${preview.changes.length} of ${number(total(preview) + preview.skipped)} nodes.<//>`}
  <${Hidden} page=${preview} noun="znode" />`;

/** Reverts a subtree to the revision or time `to`. With the change `deletion`, it only brings back the nodes of that whole deletion. */
export function RevertNodes({ path: viewed, deletion, ...initial }) {
  const start = useLive(async () => (deletion ? extentOf(viewed, deletion) : {}), [], 0);
  const { first, top: path = viewed } = start.data ?? {};
  const onlyDeleted = Boolean(deletion);
  const [own, setTyped] = useState();
  const [typing, setTyping] = useState(false);
  const typed = own ?? (!deletion ? initial.to : first ? String(first - 1) : "");
  const to = typed.trim();
  const urlOf = (query) => treeUrl("revert", path, { ...query, only_deleted: onlyDeleted });
  const live = useLive(async () => to && readRevert(urlOf, to, initial.to, ""), [to, path], 0);
  const preview = live.data;
  const entered = (value) => {
    setTyped(value);
    setTyping(false);
  };
  return html`
    <${Confirm} title="Revert ${path === "/" ? "the whole tree" : label(path)}?" verb="Revert" danger run=${(send) => revert(send, path, preview, onlyDeleted)}
      ready=${!typing && Boolean(preview) && total(preview) > 0} line=${treeCommand("revert", path, { to: preview?.to_revision ?? to, all: path === "/", "only-deleted": onlyDeleted })}
      done=${(reverted) => `Reverted ${count(reverted, "znode")}.${reverted < total(preview) ? " The others have changed since the preview." : ""}`}>
      <label onInput=${() => setTyping(true)}>Back to a revision, 05:46, or 15m ago <${Field} value=${typed} onChange=${entered} /></label>
      ${onlyDeleted && html`<${Note}>Only deleted znodes return. The others keep their data and ACLs.<//>`}
      ${own === undefined && first < deletion?.revision &&
        html`<${Note}>This deletion took several revisions. It began in revision ${first}, so the revert goes back to before that.<//>`}
      <${Loaded} live=${own === undefined && !start.data ? start : live}>${() =>
        preview && html`<${Shortened} preview=${preview} /><${Preview} path=${path} preview=${preview} />`}
      <//>
    <//>`;
}

/** The changes of one revision. `path` is the subtree that its button reverts, if the user may do that. */
function Revision({ changes, path }) {
  const [{ revision, session, address }] = changes;
  const deletion = changes.every(({ type }) => type === "delete") ? changes[0] : undefined;
  const isUndoable = ({ type, kind }) => kind !== "ephemeral" && type !== "create" && type !== "expire";
  return html`
    <li>
      <div class="event">
        <${Author} change=${changes[0]} />
        <small class="text">${session && html`session <${SessionName} id=${session} />`}${address && ` from ${visible(address)}`}</small>
        ${path && changes.some(isUndoable) && html`
          <${Action} name="Revert to before revision ${revision}"
            dialog=${() => html`<${RevertNodes} path=${path} to=${String(revision - 1)} deletion=${deletion} />`}>Revert to before<//>`}
      </div>
      ${changes.map((change) => html`
        <div class="event"><${Badge} tone=${EVENTS[change.type][0]}>${EVENTS[change.type][1]}<//><${NodeName} of=${change} /></div>
        ${change.type === "set-acl"
          ? html`<${Difference} before=${aclLine(change.previous)} after=${aclLine(change)} />`
          : html`<${Difference} before=${dataOf(change.previous)} />`}`)}
    </li>`;
}

export function History({ path, query: { only, after } }) {
  const { may, revision } = useSession();
  const mayReadAll = mayUseSubtree(may, "read", path);
  const subtree = mayReadAll && only === undefined;
  const live = useLive(() => get(treeUrl("changes", path, { subtree, order: "newest", after, limit: ROWS_MAX })), [path, subtree, after], revision);
  const to = (query) => nodeLink(path, { tab: "history", only: !subtree, ...query });
  const scopes = [["Subtree", to({ only: false }), subtree], ["Only this znode", to({ only: true }), !subtree]];
  const revertible = mayReadAll && mayUseSubtree(may, "write", path) && path;
  return html`
    <${Card} title="History" aside=${mayReadAll && html`<${Tabs} name="Scope" options=${scopes} />`}>
      <${Loaded} live=${live}>${(page) => html`
        ${page.changes.length === 0 && html`<${Note}>The history has no changes here.<//>`}
        <ol class="timeline">
          ${[...Map.groupBy(page.changes, (change) => change.revision)].map(([revision, changes]) =>
            html`<${Revision} key=${revision} changes=${changes} path=${revertible} />`)}
        </ol>
        <${Hidden} page=${page} noun="change" />
        <${Note}>A change shows the data that it has replaced. ${historyStart(page)}<//>
        <${Pages} first=${after && to()} next=${page.next && to({ after: page.next })} />`}
      <//>
    <//>
    <${CommandLine} line=${treeCommand("history", path, { subtree })} />`;
}
