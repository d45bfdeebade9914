// Lists the jobs, each with a strip of its recent runs, and shows the runs of one job.
import { nameUrl, read, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { count, duration, elapsed, number, time } from "./format.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, visible } from "./names.js";
import { link } from "./route.js";
import { Badge, Card, Facts, Filter, html, Loaded, Name, Pages, Table, textIfAny, Warning } from "./ui.js";

const ROWS_MAX = 100;
const STRIP_RUNS = 20;
/** The list reads all jobs, so that it can put those with problems first. */
const TICKS = 5;
const TONES = { ok: "good", success: "good", failing: "bad", failure: "bad", expired: "bad", late: "warn", overrunning: "warn", stopped: "warn", forced: "warn" };

const hasProblem = (job) => job.late || job.failing || job.state === "overrunning";
const result = (run) => run.result + (run.result_detail ? `: ${run.result_detail}` : "");
const lastSuccess = (job) => (job.last_success ? time(job.last_success.start_time) : "none");

const State = ({ job }) =>
  [...new Set([job.state, job.failing && "failing", job.late && "late"])].filter(Boolean).map((state) => html`<${Badge} tone=${TONES[state]}>${state}<//>${" "}`);

/** One bar for each run, the newest at the right. Its height is the duration, beside the longest finished run. */
function Strip({ runs }) {
  const longest = Math.max(1, ...runs.filter((run) => run.result !== "running").map((run) => run.duration_ms));
  const succeeded = runs.filter((run) => run.result === "success").length;
  return html`
    <div class="runs" role="img" aria-label="${succeeded} of ${count(runs.length, "run")} succeeded">
      ${[...runs].reverse().map((run) => html`
        <i class="of-${run.result}" style=${{ height: `${20 + 80 * Math.min(1, run.duration_ms / longest)}%` }}
          title="${time(run.start_time)}, ${elapsed(run.duration_ms)}, ${result(run)}, ${visible(run.owner)}" />`)}
    </div>`;
}

const Signs = () => html`
  <p class="runs signs">
    ${Object.entries({ success: "success", failure: "failure or expiry", stopped: "stopped", running: "running", unknown: "no result" })
      .map(([kind, text]) => html`<span><i class="of-${kind}" />${text}</span>`)}
    <span>A taller bar is a longer run.</span>
  </p>`;

const JOB_COLUMNS = {
  Job: ({ name, kind }) => html`<${Name} name=${name} href=${link("jobs", name, { kind })} />`,
  State: (job) => html`<${State} job=${job} />`,
  Runs: (job) => html`<${Strip} runs=${job.runs} />`,
  Every: (job) => job.every_ms && duration(job.every_ms),
  "Last success": lastSuccess,
  Duration: ({ run }) => run && elapsed(run.duration_ms),
  Owner: ({ run }) => textIfAny(run?.owner),
};

const RUN_COLUMNS = {
  Start: (run) => time(run.start_time),
  Result: (run) => html`<${Badge} tone=${TONES[run.result]}>${result(run)}<//>`,
  Duration: (run) => elapsed(run.duration_ms),
  Owner: (run) => textIfAny(run.owner),
  Period: (run) => textIfAny(run.period),
  "Refused starts": (run) => run.refused > 0 && number(run.refused),
};

async function readJobs(prefix) {
  const jobs = [];
  let page;
  do {
    page = await read(url("/v1/jobs", { prefix, runs: STRIP_RUNS, after: jobs.at(-1)?.name }));
    jobs.push(...page.items.map((job) => ({ ...job, name: bytesOf(job, "name") })));
  } while (page.more);
  return { ...page, jobs: jobs.sort((a, b) => hasProblem(b) - hasProblem(a)) };
}

function JobList({ query: { prefix = "", after } }) {
  const { tick, hasLeader } = useSession();
  const live = useLive(() => readJobs(prefix), [prefix], Math.floor(tick / TICKS));
  const start = Number(after) || 0;
  const list = ({ jobs, recording, full }) => html`
    <${Card} title="${count(jobs.length, "job")}, ${number(jobs.filter(hasProblem).length)} with problems">
      ${full && html`<${Warning}>The list is full, so it may lack new jobs. Forget those that are retired.<//>`}
      ${jobs.length > 0 && html`<${Signs} />`}
      <${Table} rows=${jobs.slice(start, start + ROWS_MAX)} id=${(job) => `${job.kind} ${job.name}`} columns=${JOB_COLUMNS}
        empty=${recording ? "No jobs are here. A job is each name of once, each lock of ShedLock, and each lock with --job." : "Jobs need a cluster at level 7."} />
      <${Pages} first=${after && link("jobs", "", { prefix })} next=${jobs.length > start + ROWS_MAX && link("jobs", "", { prefix, after: start + ROWS_MAX })} />
    <//>`;
  return html`
    <div class="title">
      <h1>Jobs</h1>
      <${Filter} name="Jobs that start with" value=${prefix} linkTo=${(prefix) => link("jobs", "", { prefix })} />
    </div>
    <${Loaded} live=${live}>${list}<//>
    <${CommandLine} line=${command("jobs", [], { prefix, stale: !hasLeader })} />`;
}

function Job({ name, kind }) {
  const { hasLeader } = useSession();
  const live = useLive(() => read(nameUrl("/v1/jobs", name, { kind })), [name, kind]);
  return html`
    <div class="title"><h1><a href=${link("jobs")}>Jobs</a> / <${Name} name=${name} /></h1></div>
    <${Loaded} live=${live}>${(job) => html`
      <section class="card job">
        <${Facts} of=${{ State: html`<${State} job=${job} />`, Kind: job.kind, Every: JOB_COLUMNS.Every(job), "Last success": lastSuccess(job) }} />
        <${Strip} runs=${job.runs} />
        <${Signs} />
        <${Table} rows=${job.runs} id=${(run) => `${run.token} ${run.owner}`} columns=${RUN_COLUMNS} empty="The job has not run yet." />
      </section>`}
    <//>
    <${CommandLine} line=${command("jobs show", [name], { kind, stale: !hasLeader })} />`;
}

export const Jobs = ({ route: { name, query } }) => (name ? html`<${Job} name=${name} kind=${query.kind} />` : html`<${JobList} query=${query} />`);
