// The dialogs that resize or delete a group of shards, or drain or remove a worker.
import { nameUrl } from "./api.js";
import { command } from "./command.js";
import { Confirm } from "./dialog.js";
import { count, number } from "./format.js";
import { useState } from "./lib/hooks.js";
import { fromText, label, visible } from "./names.js";
import { Choices, html, Input, Warning } from "./ui.js";

const COUNT_MAX = 10_000;
const KEEP_TASKS = "Keep the tasks running";

export const groupUrl = (name) => nameUrl("/v1/shards", name);

export function Resize({ name, group }) {
  const [text, setText] = useState(String(group.count));
  const [chosen, setChosen] = useState([]);
  const keepsTasks = chosen.includes(KEEP_TASKS);
  const wanted = /^(\d+|\d+,\d{3})$/.test(text.trim()) ? Number(text.replace(",", "")) : 0;
  const valid = wanted >= 1 && wanted <= COUNT_MAX;
  const changes = wanted !== group.count || (keepsTasks && group.previous_count !== undefined);
  return html`
    <${Confirm} title="Resize ${label(name)}?" verb="Resize" danger=${valid && wanted < group.count} ready=${valid && changes}
      line=${command("shards resize", [name, valid ? String(wanted) : "COUNT"], { "keep-tasks": keepsTasks })}
      run=${(send) => send("POST", `${groupUrl(name)}:resize`, { count: wanted, keep_tasks: keepsTasks })} done="${label(name)} has ${count(wanted, "shard")}.">
      <p>The group has ${count(group.count, "shard")}. Running workers follow the change. A worker that starts with the old count is refused.</p>
      <p>${keepsTasks
        ? html`Tasks keep running. Two of them can do the same work if they select it by <code>hash % count</code>.`
        : "All tasks stop. They start again with the new count when the last one has stopped."}</p>
      <${Input} title="Number of shards, from 1 to ${number(COUNT_MAX)}" inputmode="numeric" required aria-invalid=${!valid} value=${text} onChange=${setText} />
      <${Choices} title="If the work does not depend on the count" options=${[KEEP_TASKS]} chosen=${chosen} onChange=${setChosen} />
      ${valid && wanted < group.count && html`<${Warning}>The work on ${count(group.count - wanted, "shard")} stops, from number ${wanted} on.<//>`}
    <//>`;
}

export function DrainWorker({ name, worker: { worker, owned, draining } }) {
  const verb = draining ? "Stop draining" : "Drain";
  return html`
    <${Confirm} title="${verb} ${visible(worker)} in ${label(name)}?" verb="${verb} worker"
      line=${command("shards drain", [name, fromText(worker)], { cancel: draining })}
      run=${(send) => send("POST", `${groupUrl(name)}:drain`, { workers: [worker], cancel: draining })}
      done="${visible(worker)} ${draining ? "gets its share again" : "is draining"}.">
      <p><b>${visible(worker)}</b> ${draining
        ? "gets its share of the shards again."
        : `hands over ${count(owned, "shard")}, each after its task has stopped. It keeps a shard that no other worker can take.`}</p>
    <//>`;
}

export function RemoveWorker({ name, worker: { worker, state, owned, reserved } }) {
  const consequence = state === "away"
    ? `loses its grace time and the reservation of ${count(reserved, "shard")}.`
    : `must stop and release ${count(owned, "shard")}. If it does not, it keeps them until its lease ends, which it can no longer extend.`;
  return html`
    <${Confirm} title="Remove ${visible(worker)} from ${label(name)}?" verb="Remove worker" danger
      line=${command("shards remove", [name, fromText(worker)])}
      run=${(send) => send("POST", `${groupUrl(name)}:remove`, { worker })} done="${visible(worker)} is removed from ${label(name)}.">
      <p><b>${visible(worker)}</b> ${consequence}</p>
      <p>It joins the group again if its program is restarted.</p>
    <//>`;
}

export const DeleteGroup = ({ name }) => html`
  <${Confirm} title="Delete ${label(name)}?" verb="Delete group" danger line=${command("shards delete", [name])}
    run=${(send) => send("DELETE", groupUrl(name))} done="${label(name)} is deleted."
    conflict="the group still has a worker with a lease: stop or remove its workers, and wait until they have left">
    <p>The cluster forgets the number of shards and all reservations. The next worker that joins creates the group again.</p>
  <//>`;
