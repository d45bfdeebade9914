// Creates, edits and deletes the nodes of ZooKeeper's tree.
import { get } from "./api.js";
import { Confirm } from "./dialog.js";
import { Diff } from "./diff.js";
import { editorFor } from "./edit.js";
import { count, size } from "./format.js";
import { useMemo, useState } from "./lib/hooks.js";
import { useLive } from "./live.js";
import { fromText, label } from "./names.js";
import { below, dataOf, nodeLink, treeCommand, treeUrl } from "./tree-api.js";
import { html, Input, Loaded, Text, Warning } from "./ui.js";

const PATHS_SHOWN = 10;

/** Edits the data of `node`. Without one, it creates a child of `path`. */
export function EditNode({ path, node }) {
  const before = dataOf(node) ?? "";
  const editor = useMemo(() => editorFor(before), []);
  const [text, setText] = useState(editor.text);
  const [name, setName] = useState("");
  const data = useMemo(() => editor.parse(text), [text]);
  const target = node ? path : below(path) + fromText(name);
  const version = node?.stat.version;
  async function run(send) {
    await send(node ? "PUT" : "POST", treeUrl("nodes", target, { if_version: version }), { data_base64: btoa(data) });
    location.assign(nodeLink(target));
  }
  return html`
    <${Confirm} title=${`${node ? "Edit" : "New child of"} ${label(path)}`} verb="Save" run=${run} done="Saved ${label(target)}."
      ready=${data !== null && (node ? data !== before : name !== "")}
      line=${treeCommand(node ? "set" : "create", target, { file: "FILE", "if-version": version })}
      conflict=${node && "somebody has changed the node since you opened it, so nothing was saved. Copy your text, and open the node again"}>
      ${!node && html`<${Input} title="Name" required value=${name} onChange=${setName} />`}
      <label>${editor.name}
        <textarea rows="8" spellcheck=${false} value=${text} aria-invalid=${data === null} onInput=${(event) => setText(event.target.value)} />
      </label>
      ${node && data !== null && html`<${Diff} before=${before} after=${data} />`}
      <p>${node ? "Clients that read or watch the node get this data at once." : "The node is persistent, and its ACL allows everything to everyone."}</p>
    <//>`;
}

/** Deletes a node with its subtree, as far as the preview has seen it. */
export function DeleteNodes({ path }) {
  const [round, setRound] = useState(0);
  const live = useLive(() => get(treeUrl("subtrees", path, { limit: PATHS_SHOWN })), [path], round);
  async function run(send) {
    const target = treeUrl("subtrees", path, { preview_revision: live.data.revision });
    let deleted = 0;
    for (let more = true; more;) {
      const step = await send("DELETE", target);
      deleted += step.deleted;
      more = step.more;
    }
    location.assign(nodeLink(path.slice(0, path.lastIndexOf("/"))));
    return deleted;
  }
  return html`
    <${Confirm} title="Delete ${label(path)}?" verb="Delete" danger run=${run} done=${(deleted) => `Deleted ${count(deleted, "node")}.`}
      ready=${live.data?.ephemeral === 0 && live.data.denied === 0} line=${treeCommand("delete", path, { recursive: true })}
      conflict="the subtree has changed, so the deletion has stopped. Check the new preview" onConflict=${() => setRound(round + 1)}>
      <${Loaded} live=${live}>${(preview) => html`
        <p>This deletes <b>${count(preview.nodes, "node")}</b> with ${size(preview.bytes)}. You can revert the subtree until its history is compacted.</p>
        <ul>
          ${preview.paths.map((each) => html`<li><${Text} of=${each} /></li>`)}
          ${preview.nodes > preview.paths.length && html`<li>${count(preview.nodes - preview.paths.length, "more node")}</li>`}
        </ul>
        ${preview.ephemeral > 0 && html`<${Warning}>The subtree has ${count(preview.ephemeral, "ephemeral node")}. Stop the clients, or remove their sessions.<//>`}
        ${preview.denied > 0 && html`<${Warning}>ACLs protect ${count(preview.denied, "node")}. Enter digest credentials, or ask an administrator.<//>`}`}
      <//>
    <//>`;
}
