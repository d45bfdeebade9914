// Shows ZooKeeper's tree: the frame of its views, a node with its children, and the largest subtrees.
import { digest, get } from "./api.js";
import { CommandLine } from "./command.js";
import { Action, Modal } from "./dialog.js";
import { count, duration, fullTime, number, size } from "./format.js";
import { useRef, useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { fromText, label } from "./names.js";
import { aclText, below, dataOf, Hidden, mayReadNode, mayUseSubtree, nodeLink, NodeName, ROWS_MAX, sessionLink, treeCommand, treeUrl } from "./tree-api.js";
import { DeleteNodes, EditNode } from "./tree-edit.js";
import { History, RevertNodes } from "./tree-history.js";
import { Holders, SessionCard, SessionName, Sessions } from "./tree-sessions.js";
import { AlsoReadable, Badge, Card, Facts, Filter, html, Input, Loaded, Meter, Name, Note, Pages, Table, Tabs, textIfAny } from "./ui.js";
import { Value } from "./value.js";

/** Reads a view's data. It is `{ refusal }` if the node does not exist, or if its ACL hides it. */
const readNode = (target) => get(target).catch((problem) =>
  ["node-not-found", "acl-denied"].includes(problem.body.code) ? { refusal: problem.body.code } : Promise.reject(problem));

const Refusal = ({ path, code }) => html`
  <section class="card">
    ${code === "acl-denied"
      ? html`<${Note}>The ACL of this znode does not let you read it. Enter its digest credentials, or ask an administrator.<//>`
      : html`<${Note}>This znode does not exist. <a href=${nodeLink(path, { tab: "history" })}>See who deleted it</a><//>`}
  </section>`;

function Unused() {
  return html`
    <section class="card">
      <${Note}>
        No client of ZooKeeper has written to this cluster.
        To serve such clients, start the nodes with <code>--zookeeper</code>. To copy an existing tree, run <code>lockstep import-zookeeper</code>.
      <//>
    </section>`;
}

const zxid = (value) => `${value} (0x${value.toString(16)})`;

const factsOf = ({ stat, ...node }) => ({
  Kind: node.kind,
  TTL: node.ttl_ms && duration(node.ttl_ms),
  ACL: textIfAny(aclText(node.acl)),
  Subtree: `${count(node.nodes, "znode")}, ${size(node.bytes)}`,
  Created: stat.czxid > 0 && fullTime(stat.ctime),
  Modified: stat.mzxid > 0 && fullTime(stat.mtime),
  version: stat.version,
  cversion: stat.cversion,
  aversion: stat.aversion,
  czxid: zxid(stat.czxid),
  mzxid: zxid(stat.mzxid),
  pzxid: zxid(stat.pzxid),
});

function Children({ path, node, after, prefix }) {
  const columns = {
    Name: ({ name }) => html`<${Name} name=${fromText(name)} href=${nodeLink(below(path) + fromText(name))} />`,
    Kind: ({ readable, kind }) => (readable ? kind : html`<${Badge} tone="warn">no access<//>`),
    Data: (child) => child.readable && size(child.data_length),
    Children: (child) => child.readable && number(child.num_children),
    "Subtree znodes": (child) => child.readable && number(child.nodes),
    "Subtree size": (child) => child.readable && size(child.bytes),
    Session: (child) => child.ephemeral_owner && html`<${SessionName} id=${child.ephemeral_owner} />`,
  };
  return html`
    <${Card} title="Children" aside=${number(node.stat.num_children)}>
      <${Table} rows=${node.children} id=${(child) => child.name} columns=${columns} empty=${prefix ? "No name begins with this text." : "The znode has no children."} />
      <${Pages} first=${after && nodeLink(path, { prefix })} next=${node.next && nodeLink(path, { prefix, after: node.next })} />
    <//>`;
}

function Changes({ path, node }) {
  const { may } = useSession();
  const mayWriteAll = mayUseSubtree(may, "write", path);
  const isBuiltIn = /^\/(zookeeper(\/(config|quota))?)?$/.test(path);
  return node.kind !== "ephemeral" && html`
    <span class="actions">
      ${(mayWriteAll || may.name("tree", "write", path)) && html`<${Action} dialog=${() => html`<${EditNode} path=${path} node=${node} />`}>Edit data<//>`}
      ${mayWriteAll && html`<${Action} dialog=${() => html`<${EditNode} path=${path} />`}>New child<//>`}
      ${mayWriteAll && mayReadAll(may, path) && !isBuiltIn && html`<${Action} danger dialog=${() => html`<${DeleteNodes} path=${path} />`}>Delete subtree<//>`}
    </span>`;
}

function Node({ path, query: { after, prefix } }) {
  const live = useLive(() => readNode(treeUrl("nodes", path, { after, prefix, limit: ROWS_MAX })), [path, after, prefix]);
  return html`
    <${Loaded} live=${live}>${(node) => node.refusal ? html`<${Refusal} path=${path} code=${node.refusal} />` : html`
      ${path === "/" && node.stat.pzxid === 0 && node.stat.num_children <= 1 && html`<${Unused} />`}
      <${Card} title="Znode" aside=${html`<${Changes} path=${path} node=${node} />`}><${Facts} of=${factsOf(node)} /><//>
      ${node.session && html`<${SessionCard} title="Session" session=${node.session} />`}
      ${dataOf(node) && html`<${Value} title="Data" bytes=${dataOf(node)} />`}
      ${node.kind !== "ephemeral" && html`<${Children} path=${path} node=${node} prefix=${prefix} after=${after} />`}`}
    <//>
    <${CommandLine} line=${treeCommand("show", path)} />`;
}

function Sizes({ path, query }) {
  const by = query.by === "nodes" ? "nodes" : "bytes";
  const depth = ["2", "3"].includes(query.depth) ? query.depth : "1";
  // The node visits each node down to that depth, so the view reads only once a minute.
  const live = useLive(() => readNode(treeUrl("sizes", path, { by, depth, limit: ROWS_MAX })), [path, by, depth], new Date().getMinutes());
  const to = (choice) => nodeLink(path, { tab: "sizes", by, depth, ...choice });
  const aside = html`
    <${Tabs} name="Measure" options=${[["Bytes", to({ by: "bytes" }), by === "bytes"], ["Znodes", to({ by: "nodes" }), by === "nodes"]]} />
    <${Tabs} name="Depth" options=${["1", "2", "3"].map((each) => [count(Number(each), "level"), to({ depth: each }), each === depth])} />`;
  const columns = (page) => ({
    Subtree: (subtree) => html`<${NodeName} of=${subtree} />`,
    Size: (subtree) => size(subtree.bytes),
    Nodes: (subtree) => number(subtree.nodes),
    Share: (subtree) => html`<${Meter} neutral share=${subtree[by] / page[by]} />`,
  });
  return html`
    <${Loaded} live=${live}>${(page) => page.refusal ? html`<${Refusal} path=${path} code=${page.refusal} />` : html`
      <${Card} title="Largest subtrees" aside=${aside}>
        <${Table} rows=${page.subtrees} id=${(subtree) => subtree.path} columns=${columns(page)} empty="No subtrees are here." />
        <${Note}>In all ${count(page.nodes, "znode")} and ${size(page.bytes)}.${page.more && ` The list has the largest ${ROWS_MAX}.`}<//>
        <${Hidden} page=${page} noun="subtree" />
      <//>`}
    <//>
    <${CommandLine} line=${treeCommand("sizes", path, { by, depth })} />`;
}

function Credentials({ onChange }) {
  const element = useRef();
  const [text, setText] = useState("");
  function use(event, credentials) {
    event.preventDefault();
    digest.set(credentials);
    onChange();
    element.current.close();
  }
  return html`
    <${Modal} title="Digest credentials" element=${element} onSubmit=${(event) => use(event, text)}>
      <p>ACLs with the scheme <code>digest</code> ask for them. The console forgets them when you reload the page.</p>
      <${Input} title="user:password" type="password" required pattern=".*:.*" maxlength="256" value=${text} onChange=${setText} />
      <footer>
        <button type="button" onClick=${() => element.current.close()}>Cancel</button>
        ${digest.get() && html`<button type="button" onClick=${(event) => use(event, "")}>Forget credentials</button>`}
        <button class="primary">Use credentials</button>
      </footer>
    <//>`;
}

const mayReadAll = (may, path) => mayUseSubtree(may, "read", path);

const TABS = {
  node: { title: "Znode", View: Node, allows: mayReadNode },
  sizes: { title: "Sizes", View: Sizes, allows: mayReadAll },
  history: { title: "History", View: History, allows: mayReadNode },
  holders: { title: "Holder", View: Holders, allows: (may, path) => may.any("lease", "read") && mayReadAll(may, path) },
  sessions: { title: "Sessions", View: Sessions, allows: (may) => may.any("lease", "read") },
};

function Path({ path, tab }) {
  const names = path.split("/").filter(Boolean);
  const step = (name, i) => html` / <a class="name" href=${nodeLink(`/${names.slice(0, i + 1).join("/")}`, { tab })}>${label(name)}</a>`;
  return html`<h1><a href=${nodeLink("/", { tab })}>ZooKeeper</a>${names.map(step)}</h1>`;
}

function GoTo() {
  function go(event) {
    event.preventDefault();
    location.assign(nodeLink(`/${fromText(event.target.elements.path.value.trim()).replace(/^\/+/, "")}`));
    event.target.reset();
  }
  return html`<form onSubmit=${go}><input name="path" placeholder="Go to a path" aria-label="Go to a path" spellcheck=${false} required /></form>`;
}

function NotAllowed({ path }) {
  const { prefixes, names } = useSession().may.readable("tree", below(path));
  const paths = [...prefixes.map((prefix) => prefix.replace(/\/$/, "")), ...names];
  return html`
    <section class="card">
      <${Note}>Your user may not read this.<//>
      <${AlsoReadable} links=${paths.map((each) => [each, nodeLink(each)])} />
    </section>`;
}

export function Tree({ route: { name, query } }) {
  const { may, hasLeader } = useSession();
  const [round, setRound] = useState(0);
  const path = `/${name.replace(/^\/+|\/+$/g, "")}`;
  const tab = Object.hasOwn(TABS, query.tab) ? query.tab : "node";
  const { View, allows } = TABS[tab];
  const tabs = Object.entries(TABS).filter(([, each]) => each.allows(may, path))
    .map(([each, { title }]) => [title, each === "sessions" ? sessionLink() : nodeLink(path, { tab: each }), each === tab]);
  return html`
    <div class="title">
      <${Path} path=${path} tab=${tab !== "sessions" && query.tab} />
      <${GoTo} />
      ${tab === "node" && html`<${Filter} key=${path} name="Children that begin with" value=${query.prefix ?? ""} linkTo=${(prefix) => nodeLink(path, { prefix })} />`}
    </div>
    <div class="title">
      ${tabs.length > 0 && html`<${Tabs} name="Views of the tree" options=${tabs} />`}
      ${tab !== "sessions" && html`
        <span class="actions">
          <${Action} dialog=${() => html`<${Credentials} onChange=${() => setRound(round + 1)} />`}>Digest credentials<//>
          ${mayReadAll(may, path) && mayUseSubtree(may, "write", path) &&
            html`<${Action} dialog=${() => html`<${RevertNodes} path=${path} to="15m" />`}>Revert subtree<//>`}
        </span>`}
    </div>
    ${!hasLeader ? html`<section class="card"><${Note}>This node has no leader, so it cannot show the tree.<//></section>`
      : allows(may, path) ? html`<${View} key=${round} path=${path} query=${query} />` : html`<${NotAllowed} path=${path} />`}`;
}
