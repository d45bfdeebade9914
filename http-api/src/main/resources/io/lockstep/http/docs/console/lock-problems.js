// Shows deadlocks, overdue holders, locks whose holders keep failing, and jobs with problems.
import { read, url } from "./api.js";
import { useLive, useSession } from "./live.js";
import { bytesOf } from "./names.js";
import { link } from "./route.js";
import { Card, html, Note, Text, Warning } from "./ui.js";

/** The node reads all locks for this report, so the page asks less often than for others. */
const TICKS = 3;

/** The problems that only jobs have. */
const JOB_PROBLEMS = new Set(["late", "failing", "overrunning", "conflicting"]);

/** A once and a lock can have the same name, so the address of a job has its kind. */
function detailsOf(item) {
  const { kind, problem } = item;
  const name = bytesOf(item, "name");
  return kind === "once" || JOB_PROBLEMS.has(problem) ? link("jobs", name, { kind }) : link(`${kind}s`, name);
}

export function LockProblems({ kind, name, prefix }) {
  const { tick } = useSession();
  const { data } = useLive(
    () => read(url("/v1/lock-reports/problems", { kind, name, prefix })), [kind, name, prefix], Math.floor(tick / TICKS));
  const groups = Map.groupBy(data?.items ?? [], (item) => (JOB_PROBLEMS.has(item.problem) ? "jobs" : "locks"));
  return [...groups].map(([objects, items]) => html`
    <${Card} key=${objects} title="Problems of ${objects}">
      ${items.map((item) => html`
        <${Warning}>
          <${Text} of=${`${item.text}.`} /> ${!name && html`<a href=${detailsOf(item)}>Details</a>`}
        <//>`)}
      ${(data.more || !data.complete) && html`<${Note}>Further ${objects} may have problems.<//>`}
    <//>`);
}
