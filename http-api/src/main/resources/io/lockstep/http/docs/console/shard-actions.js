// The dialogs that resize or delete a group of shards, or drain or remove a worker.
import { getIfExists, nameUrl, verbUrl } from "./api.js";
import { command } from "./command.js";
import { Confirm, usePreview } from "./dialog.js";
import { count, list, number } from "./format.js";
import { useState } from "./lib/hooks.js";
import { fromText, label, visible } from "./names.js";
import { Choices, html, Input, Loaded, Warning } from "./ui.js";

const COUNT_MAX = 10_000;
const NAMES_MAX = 10;
const KEEP_TASKS = "Keep the tasks running";

export const groupUrl = (name, query) => nameUrl("/v1/shards", name, query);

/** Shows the preview of a dialog. The child is a function of its data. */
const IfExists = ({ preview, noun, children }) => html`
  <${Loaded} live=${preview}>${(data) => (data ? children(data) : html`<p>The ${noun} no longer exists.</p>`)}<//>`;

export function Resize({ name, group: opened }) {
  const preview = usePreview(async () => {
    const group = await getIfExists(groupUrl(name, { summary: true }));
    return group && { count: group.count, isResizing: group.previous_count !== undefined };
  });
  const group = preview.data ?? opened;
  const [text, setText] = useState(String(opened.count));
  const [chosen, setChosen] = useState([]);
  const keepsTasks = chosen.includes(KEEP_TASKS);
  const wanted = /^(\d+|\d+,\d{3})$/.test(text.trim()) ? Number(text.replace(",", "")) : 0;
  const valid = wanted >= 1 && wanted <= COUNT_MAX;
  const changes = wanted !== group.count || (keepsTasks && group.isResizing);
  const shrinks = valid && wanted < group.count;
  const run = (send) => send("POST", verbUrl("/v1/shards", name, "resize"), { count: wanted, keep_tasks: keepsTasks, if_count: group.count });
  return html`
    <${Confirm} title="Resize ${label(name)}?" verb="Resize" danger=${shrinks} preview=${preview} ready=${valid && changes} run=${run}
      line=${command("shards resize", [name, valid ? String(wanted) : "COUNT"], { "keep-tasks": keepsTasks })} done="${label(name)} has ${count(wanted, "shard")}."
      conflict="the group has changed since you opened this dialog, so it was not resized. Check the new preview">
      <${IfExists} preview=${preview} noun="group">${() => html`
        <p>The group has ${count(group.count, "shard")}. Running workers follow the change. A worker that starts with the old count is refused.</p>`}
      <//>
      <p>${keepsTasks
        ? html`Tasks keep running. Two of them can do the same work if they select it by <code>hash % count</code>.`
        : "All tasks stop. They start again with the new count when the last one has stopped."}</p>
      <${Input} title="Number of shards, from 1 to ${number(COUNT_MAX)}" inputmode="numeric" required aria-invalid=${!valid} value=${text} onChange=${setText} />
      <${Choices} title="If the work does not depend on the count" options=${[KEEP_TASKS]} chosen=${chosen} onChange=${setChosen} />
      ${shrinks && html`<${Warning}>The work on ${count(group.count - wanted, "shard")} stops, from number ${wanted} on.<//>`}
    <//>`;
}

const useWorker = (name, worker) => usePreview(async () => {
  const found = (await getIfExists(groupUrl(name, { worker: fromText(worker) })))?.workers[0];
  return found ? { state: found.state, lease: found.lease, owned: found.owned, reserved: found.reserved } : null;
}, ({ lease }) => [lease]);

export function DrainWorker({ name, worker: { worker, draining } }) {
  const preview = useWorker(name, worker);
  const verb = draining ? "Stop draining" : "Drain";
  return html`
    <${Confirm} title="${verb} ${visible(worker)} in ${label(name)}?" verb="${verb} worker" preview=${preview}
      line=${command("shards drain", [name, fromText(worker)], { cancel: draining })}
      run=${(send) => send("POST", verbUrl("/v1/shards", name, "drain"), { workers: [worker], cancel: draining })}
      done="${visible(worker)} ${draining ? "gets its share again" : "is draining"}.">
      <${IfExists} preview=${preview} noun="worker">${({ owned }) => html`
        <p><b>${visible(worker)}</b> ${draining
          ? "gets its share of the shards again."
          : `hands over ${count(owned, "shard")}, each after its task has stopped. It keeps a shard that no other worker can take, and has no grace time while it drains.`}</p>`}
      <//>
    <//>`;
}

export function RemoveWorker({ name, worker: { worker } }) {
  const preview = useWorker(name, worker);
  const consequence = ({ state, owned, reserved }) => (state === "away"
    ? `loses its grace time and the reservation of ${count(reserved, "shard")}.`
    : `must stop and release ${count(owned, "shard")}. If it does not, it keeps them until its lease ends, which it can no longer extend.`);
  return html`
    <${Confirm} title="Remove ${visible(worker)} from ${label(name)}?" verb="Remove worker" danger preview=${preview}
      line=${command("shards remove", [name, fromText(worker)])}
      run=${(send) => send("POST", verbUrl("/v1/shards", name, "remove"), { worker })} done="${visible(worker)} is removed from ${label(name)}.">
      <${IfExists} preview=${preview} noun="worker">${(found) => html`
        <p><b>${visible(worker)}</b> ${consequence(found)}</p>
        <p>It joins the group again if its program is restarted.</p>`}
      <//>
    <//>`;
}

export function DeleteGroup({ name }) {
  const preview = usePreview(async () => {
    const group = await getIfExists(groupUrl(name));
    return group && { shards: group.count, away: group.workers.filter(({ state }) => state === "away").map(({ worker }) => visible(worker)) };
  });
  const names = (away) => list(away.length > NAMES_MAX ? [...away.slice(0, NAMES_MAX), count(away.length - NAMES_MAX, "other worker")] : away);
  const conflict = ({ body, message }) =>
    body.code === "name-in-use" ? "the group still has a worker with a lease: stop or remove its workers, and wait until they have left" : message;
  return html`
    <${Confirm} title="Delete ${label(name)}?" verb="Delete group" danger preview=${preview} line=${command("shards delete", [name])}
      run=${(send) => send("DELETE", groupUrl(name))} done="${label(name)} is deleted." conflict=${conflict}>
      <${IfExists} preview=${preview} noun="group">${({ shards, away }) => html`
        <p>
          The cluster forgets that the group has ${count(shards, "shard")}${away.length > 0 && `, and the reservations of ${names(away)}`}.${" "}
          The next worker that joins creates the group again.
        </p>`}
      <//>
    <//>`;
}
