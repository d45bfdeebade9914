// Shows deadlocks, overdue holders, locks whose holders keep failing, and jobs with problems.
import { read, url } from "./api.js";
import { useLive, useSession } from "./live.js";
import { bytesOf } from "./names.js";
import { link } from "./route.js";
import { Card, html, Note, Text, Warning } from "./ui.js";

/** The node reads all locks for this report, so the page asks less often than for others. */
const TICKS = 3;

/** The problems that only jobs have, each with its words after a number. */
export const JOB_PROBLEMS = { late: "late", failing: "failing", overrunning: "overrunning", conflicting: "with conflicting schedules" };

const viewOf = ({ kind, problem }) => (kind === "once" || problem in JOB_PROBLEMS ? "jobs" : `${kind}s`);

export function LockProblems({ kind, name, prefix }) {
  const { tick } = useSession();
  const { data } = useLive(
    () => read(url("/v1/lock-reports/problems", { kind, name, prefix })), [kind, name, prefix], Math.floor(tick / TICKS));
  return data?.items.length > 0 && html`
    <${Card} title="Problems of locks">
      ${data.items.map((item) => html`
        <${Warning}>
          <${Text} of=${`${item.text}.`} /> ${!name && html`<a href=${link(viewOf(item), bytesOf(item, "name"))}>Details</a>`}
        <//>`)}
      ${(data.more || !data.complete) && html`<${Note}>Further locks may have problems.<//>`}
    <//>`;
}
