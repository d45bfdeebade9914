// The first view: the members, the load, the backups, the longest waits and the latest changes.
import { get } from "./api.js";
import { Backups } from "./backups.js";
import { LatestChanges } from "./changes.js";
import { Charts } from "./charts.js";
import { command } from "./command.js";
import { Action, Confirm, usePreview } from "./dialog.js";
import { Findings } from "./findings.js";
import { day, duration, number, roundedUp, size, time } from "./format.js";
import { useSession } from "./live.js";
import { LongestLocks } from "./locks.js";
import { visible } from "./names.js";
import { link } from "./route.js";
import { Badge, Card, html, Loaded, Note, Table, Text } from "./ui.js";

function Transfer({ to }) {
  const preview = usePreview(async () => {
    const { leader, leader_zone: zone } = await get("/v1/cluster");
    return { leader, zone };
  });
  return html`
    <${Confirm} title="Make ${to.id} the leader?" verb="Transfer leadership" preview=${preview} ready=${preview.data?.leader !== to.id}
      line=${command("transfer", [to.id])} run=${(send) => send("POST", "/v1/cluster:transfer-leadership", { to: to.id })}
      done="${to.id} is the leader now." conflict=${({ message }) => message}>
      <${Loaded} live=${preview}>${({ leader, zone }) => leader === to.id ? html`<p>${to.id} leads already.</p>` : html`
        <p>${leader ?? "The present leader"} stops leading. Writes wait until ${to.id} has caught up and is elected. Locks and leases stay valid.</p>
        ${zone && zone !== to.zone &&
          html`<p>The cluster prefers the zone <b>${zone}</b>, so leadership will soon return there. <code>lockstep leader-zone --none</code> removes the preference.</p>`}`}
      <//>
    <//>`;
}

function certificate({ id, certificate_expires: expires }, findings) {
  const date = expires && day(new Date(expires));
  const has = (code) => findings.some((finding) => finding.code === code && finding.subject.name === id);
  if (date && has("certificate-expired")) {
    return html`<${Badge} tone="bad">expired on ${date}<//>`;
  }
  return date && (has("certificate-expiring") ? html`<${Badge} tone="warn">expires on ${date}<//>` : `until ${date}`);
}

function state(member, { cluster, problem }) {
  // The members are those of the node's last answer.
  if (problem) {
    return member.self ? html`<${Badge} tone="bad">${problem.status === 0 ? "does not answer" : "refuses to answer"}<//>` : html`<${Badge}>unknown<//>`;
  }
  if (!member.connected) {
    const seen = member.report_age_ms !== undefined && `last seen ${duration(member.report_age_ms)} ago`;
    return html`<${Badge} tone="bad">down<//> <small>${seen}</small>`;
  }
  if (cluster.leader === null) {
    return html`<${Badge} tone="warn">no leader<//>`;
  }
  const role = member.voter ? "follower" : member.role;
  return member.leader ? html`<${Badge} tone="accent">leader<//>` : html`<${Badge} tone="good">${role}<//>`;
}

function Members() {
  const session = useSession();
  const { cluster, may, problem } = session;
  const { members } = cluster;
  const name = (member) =>
    !member.self && /^https?:\/\//.test(member.client ?? "") ? html`<a href=${member.client}>${member.id}</a>` : member.id;
  const disk = (member) => `${size(member.disk_free_bytes)} free`;
  const columns = {
    Member: (member) => html`<b class="text">${name(member)}</b> <small>${member.self && "this node"}</small>`,
    State: (member) => state(member, session),
    Zone: (member) => member.zone && html`<${Text} of=${member.zone} /> <small>${member.zone === cluster.leader_zone && "preferred"}</small>`,
    Lag: (member) => !problem && cluster.leader && member.connected && member.lag !== undefined && `${number(member.lag)} ${member.lag === 1 ? "entry" : "entries"}`,
    Version: (member) => member.version,
    Disk: (member) =>
      member.disk_free_bytes !== undefined && (member.disk_short ? html`<${Badge} tone="bad">${disk(member)}<//>` : disk(member)),
    Certificate: (member) => certificate(member, session.findings),
    "": may.any("cluster", "write") && ((member) => member.voter && member.connected && !member.leader && html`
      <${Action} name="Make leader: ${member.id}" dialog=${() => html`<${Transfer} to=${member} />`}>Make leader<//>`),
  };
  const history = cluster.oldest_time && ` · history since ${time(roundedUp(cluster.oldest_time))} (${duration(Date.now() - Date.parse(cluster.oldest_time))})`;
  const facts = `term ${cluster.term} · revision ${number(cluster.revision)} · level ${cluster.level}${history ?? ""}`;
  return html`
    <${Card} title="Members" aside=${facts}>
      <${Table} rows=${members} id=${(member) => member.id} columns=${columns} />
    <//>`;
}

function Totals({ state }) {
  const totals = [
    ["Keys", state.keys, link("keys")],
    ["Leases", state.leases, link("leases")],
    ["Locks held", state.locks_held, link("locks", "", { sort: "held" })],
    ["Waiters", state.lock_waiters, link("locks")],
    ...(state.tree_nodes + state.tree_sessions > 0
      ? [["Znodes", state.tree_nodes, link("tree")], ["ZooKeeper sessions", state.tree_sessions, link("tree", "", { tab: "sessions" })]]
      : []),
  ];
  return html`
    <div class="totals">
      ${totals.map(([name, value, href]) => html`<a class="card" href=${href}>${name}<b>${number(value)}</b></a>`)}
    </div>`;
}

export function Overview() {
  const { cluster, may, findings } = useSession();
  return html`
    <h1 class="unseen">Overview</h1>
    ${cluster && html`<${Totals} state=${cluster.state} /><${Members} />`}
    <${Findings} findings=${findings} />
    ${cluster && html`<${Charts} /><${Backups} />`}
    <div class="columns wide">
      ${may.any("lock", "read") && html`<${LongestLocks} />`}
      ${may.any("key", "read") && html`<${LatestChanges} prefix="" limit=${5} />`}
    </div>
    ${!cluster && html`<${Note}>The console shows what your user may read. The members and the charts need the permission to read the cluster.<//>`}`;
}
