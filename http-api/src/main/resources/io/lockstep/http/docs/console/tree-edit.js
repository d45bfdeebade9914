// Creates, edits and deletes the nodes of ZooKeeper's tree.
import { get, getIfExists } from "./api.js";
import { Confirm } from "./dialog.js";
import { Diff } from "./diff.js";
import { editorFor, enterLeadsToValue, Rival, ValueField } from "./edit.js";
import { count, size } from "./format.js";
import { useMemo, useRef, useState } from "./lib/hooks.js";
import { useLive } from "./live.js";
import { fromText, label } from "./names.js";
import { below, dataOf, nodeLink, parentOf, treeCommand, treeUrl } from "./tree-api.js";
import { html, Input, Loaded, Text, Warning } from "./ui.js";

const PATHS_SHOWN = 10;

/** Edits the data of the node `opened`. Without one, it creates a child of `path`. After a conflict, it saves on top of the other data. */
export function EditNode({ path, node: opened }) {
  const [node, setNode] = useState(opened);
  const before = dataOf(node) ?? "";
  const editor = useMemo(() => editorFor(before), []);
  const [text, setText] = useState(editor.text);
  const [name, setName] = useState("");
  const data = useMemo(() => editor.parse(text), [text]);
  const target = node ? path : below(path) + fromText(name);
  const version = node?.stat.version;
  const overwrites = node !== opened;
  async function run(send) {
    // A node that was deleted and created again can have the same version.
    await send(node ? "PUT" : "POST", treeUrl("nodes", target, { if_version: version, preview_revision: node?.revision }), { data_base64: btoa(data) });
    location.assign(nodeLink(target));
  }
  async function conflict(problem) {
    const other = await getIfExists(treeUrl("nodes", path, { limit: 1 })).catch(() => undefined);
    if (other === undefined || other?.kind === "ephemeral") {
      return problem.message;
    }
    setNode(other ?? node);
    const cause = !other ? "deleted the znode" : other.stat.czxid === node.stat.czxid ? "changed the znode" : "deleted the znode and created it again";
    return `somebody has ${cause} since you opened it, so nothing was saved`;
  }
  return html`
    <${Confirm} title=${`${node ? "Edit" : "New child of"} ${label(path)}`} verb=${overwrites ? "Overwrite" : "Save"} danger=${overwrites}
      ready=${data !== null && (node ? data !== before : name !== "")} run=${run} done="Saved ${label(target)}." conflict=${node && conflict}
      line=${treeCommand(node ? "set" : "create", target, { file: "FILE", "if-version": version })}>
      ${!node && html`<${Input} title="Name" required value=${name} onChange=${setName} onKeyDown=${enterLeadsToValue} />`}
      <${ValueField} editor=${editor} text=${text} value=${data} onChange=${setText} />
      ${overwrites && html`<${Rival} before=${dataOf(opened) ?? ""} after=${before} />`}
      ${node && data !== null && html`<${Diff} before=${before} after=${data} />`}
      <p>${node ? "Clients that read or watch the znode get this data at once." : "The znode is persistent, and its ACL allows everything to everyone."}</p>
    <//>`;
}

/** Deletes a node with its subtree, as far as the preview has seen it. */
export function DeleteNodes({ path }) {
  const [round, setRound] = useState(0);
  const live = useLive(() => get(treeUrl("subtrees", path, { limit: PATHS_SHOWN })), [path], round);
  const deleted = useRef(0);
  const gone = () => (deleted.current > 0 ? ` after ${count(deleted.current, "znode")}. To get these back, revert the deletion in the history` : "");
  async function run(send) {
    const target = treeUrl("subtrees", path, { preview_revision: live.data.revision });
    for (let more = true; more;) {
      const step = await send("DELETE", target).catch((problem) => {
        problem.message += gone() && `. The deletion has stopped${gone()}`;
        throw problem;
      });
      deleted.current += step.deleted;
      more = step.more;
    }
    location.assign(nodeLink(parentOf(path)));
    return deleted.current;
  }
  return html`
    <${Confirm} title="Delete ${label(path)}?" verb="Delete" danger run=${run} done=${(total) => `Deleted ${count(total, "znode")}.`}
      ready=${live.data?.ephemeral === 0 && live.data.denied === 0} line=${treeCommand("delete", path, { recursive: true })}
      conflict=${() => `the subtree has changed, so the deletion has stopped${gone()}. Check the new preview`} onConflict=${() => setRound(round + 1)}>
      <${Loaded} live=${live}>${(preview) => html`
        <p>This deletes <b>${count(preview.nodes, "znode")}</b> with ${size(preview.bytes)}. You can revert the subtree until its history is compacted.</p>
        <ul>
          ${preview.paths.map((each) => html`<li><${Text} of=${each} /></li>`)}
          ${preview.nodes > preview.paths.length && html`<li>${count(preview.nodes - preview.paths.length, "more znode")}</li>`}
        </ul>
        ${preview.ephemeral > 0 && html`<${Warning}>The subtree has ${count(preview.ephemeral, "ephemeral znode")}. Stop the clients, or remove their sessions.<//>`}
        ${preview.denied > 0 && html`<${Warning}>ACLs protect ${count(preview.denied, "znode")}. Enter digest credentials, or ask an administrator.<//>`}`}
      <//>
    <//>`;
}
