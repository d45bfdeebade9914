// The overview's card with the last good backup of each schedule.
import { duration, number, time } from "./format.js";
import { useSession } from "./live.js";
import { Badge, Card, html, Note, Table, Text } from "./ui.js";

const COLUMNS = {
  Schedule: ({ name, every_ms }) => html`<b class="text">${name}</b> <small>every ${duration(every_ms)}</small>`,
  "Last good backup": ({ last, overdue }) => html`
    ${last ? `${time(last.time)} (${duration(last.age_ms)} ago)` : "none yet"} ${overdue && html`<${Badge} tone="warn">overdue<//>`}`,
  Revision: ({ last }) => last && number(last.revision),
  Place: ({ last }) => last && html`<${Text} of=${last.place} />`,
  "Last failure": ({ last_failure: failure, failing }) => failure && html`
    ${failing && html`<${Badge} tone="warn">failing<//>`} ${time(failure.time)}: <${Text} of=${failure.reason} />`,
};

export function Backups() {
  const { backups } = useSession().cluster;
  return html`
    <${Card} title="Backups">
      ${backups.length === 0 ? html`<${Note}>There is no schedule. <code>lockstep backup run</code> takes backups regularly.<//>`
        : html`<${Table} rows=${backups} id=${(schedule) => schedule.name} columns=${COLUMNS} />`}
    <//>`;
}
