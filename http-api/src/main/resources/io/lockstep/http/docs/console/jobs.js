// Lists the jobs, each with a strip of its recent runs, and shows the runs of one job.
import { nameUrl, read, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { count, duration, elapsed, fullTime, number, relative, time } from "./format.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, visible } from "./names.js";
import { link } from "./route.js";
import { Badge, Card, Facts, Filter, html, Loaded, Name, Pages, Partial, Table, Tabs, textIfAny, Warning } from "./ui.js";

const ROWS_MAX = 100;
const STRIP_RUNS = 20;
/** The list reads all jobs, so that it can put those with problems first. */
const TICKS = 5;
const TONES = { ok: "good", success: "good", failing: "bad", failure: "bad", expired: "bad", late: "warn", overrunning: "warn", conflicting: "warn", stopped: "warn", forced: "warn" };

const result = (run) => run.result + (run.result_detail ? `: ${run.result_detail}` : "");
const schedule = (job) => (job.schedule ? html`<code>${visible(job.schedule.cron)}</code> <small>${visible(job.schedule.zone)}</small>` : job.every_ms && `every ${duration(job.every_ms)}`);

/** `now` is the node's time, so the browser's clock does not matter. */
const when = (text, now) => text && html`<time datetime=${text} title=${fullTime(text)}>${relative(Date.parse(text), now)}</time>`;
const lastSuccess = (job) => when(job.last_success?.start_time, job.now) ?? "none";
const nextDue = (job) => when(job.next_due, job.now);

/** Says why the job has its state. */
function reasons(job) {
  const failure = job.failing && job.runs.find((run) => !run.manual && !["running", "success"].includes(run.result));
  return [
    failure && (failure.result_detail ?? failure.result),
    job.run?.result === "running" && `running for ${duration(job.run.duration_ms)}`,
    job.late && job.missed?.length > 0 && `missed ${relative(Date.parse(job.missed[0]), job.now)}`,
    job.paused_until && `ends ${relative(Date.parse(job.paused_until), job.now)}`,
  ].filter(Boolean).join(", ");
}

function State({ job }) {
  const states = new Set([job.state, ...["overrunning", "failing", "late", "conflicting"].filter((problem) => job[problem])]);
  return html`
    ${[...states].map((state) => html`<${Badge} tone=${TONES[state]}>${state}<//>${" "}`)}
    <small>${visible(reasons(job))}</small>`;
}

/** The runs and the missed due times on a time axis that ends now. A bar's height is its duration, beside the longest finished run. */
function Strip({ job: { runs, missed = [], now } }) {
  const starts = [...runs.map((run) => run.start_time), ...missed].map(Date.parse);
  if (starts.length === 0) {
    return null;
  }
  const span = Math.max(1000, now - Math.min(...starts));
  const share = (millis) => `${100 * Math.min(1, Math.max(0, millis / span))}%`;
  const left = (text) => share(Date.parse(text) - (now - span));
  const longest = Math.max(1, ...runs.filter((run) => run.result !== "running").map((run) => run.duration_ms));
  const succeeded = runs.filter((run) => run.result === "success").length;
  const misses = missed.length > 0 ? `, and ${count(missed.length, "due time")} had no run` : "";
  return html`
    <div class="strip">
      <small>${relative(now - span, now)}</small>
      <div class="runs" role="img" aria-label="${succeeded} of ${count(runs.length, "run")} succeeded${misses}">
        ${missed.map((due) => html`<i class="of-missed" style=${{ left: left(due) }} title="${time(due)}, missed" />`)}
        ${[...runs].reverse().map((run) => html`
          <i class="of-${run.result}"
            style=${{ left: left(run.start_time), width: share(Math.min(run.duration_ms, now - Date.parse(run.start_time))), height: `${40 + 60 * Math.min(1, run.duration_ms / longest)}%` }}
            title="${time(run.start_time)}, ${elapsed(run.duration_ms)}, ${result(run)}, ${visible(run.owner)}" />`)}
      </div>
      <small>now</small>
    </div>`;
}

const Signs = () => html`
  <p class="runs signs">
    ${Object.entries({ success: "success", failure: "failure or expiry", stopped: "stopped", running: "running", unknown: "no result", missed: "missed" })
      .map(([kind, text]) => html`<span><i class="of-${kind}" />${text}</span>`)}
    <span>A taller bar is a longer run.</span>
  </p>`;

const JOB_COLUMNS = {
  Job: ({ name, kind, sharesName }) => html`<${Name} name=${name} href=${link("jobs", name, { kind })} /> ${sharesName && html`<small>${kind}</small>`}`,
  State: (job) => html`<${State} job=${job} />`,
  Runs: (job) => html`<${Strip} job=${job} />`,
  "Last success": lastSuccess,
  "Next due": nextDue,
  Schedule: schedule,
};

const RUN_COLUMNS = {
  Start: (run) => time(run.start_time),
  Result: (run) => html`<${Badge} tone=${TONES[run.result]}>${result(run)}<//> ${run.manual && html`<small>by hand</small>`}`,
  Duration: (run) => elapsed(run.duration_ms),
  Owner: (run) => textIfAny(run.owner),
  Due: (run) => run.due && time(run.due),
  Period: (run) => !run.due && textIfAny(run.period),
  "Refused starts": (run) => run.refused > 0 && number(run.refused),
};

async function readJobs(prefix) {
  const jobs = [];
  let page;
  do {
    page = await read(url("/v1/jobs", { prefix, runs: STRIP_RUNS, after: jobs.at(-1)?.name }));
    jobs.push(...page.items.map((job) => ({ ...job, name: bytesOf(job, "name"), now: Date.parse(page.now) })));
  } while (page.more);
  // A once and a lock can have the same name.
  const byName = Map.groupBy(jobs, (job) => job.name);
  const rows = jobs.map((job) => ({ ...job, sharesName: byName.get(job.name).length > 1 }));
  return { ...page, jobs: rows.sort((a, b) => b.problem - a.problem) };
}

function JobList({ query: { prefix = "", show, after } }) {
  const { tick, hasLeader, may } = useSession();
  const live = useLive(() => readJobs(prefix), [prefix], Math.floor(tick / TICKS));
  const start = Number(after) || 0;
  const onlyProblems = show === "problems";
  const list = ({ jobs, full }) => {
    const problems = jobs.filter((job) => job.problem);
    const rows = onlyProblems ? problems : jobs;
    const empty = jobs.length > 0 ? "No job has a problem." : "No jobs are here. A job is each name of once, each lock of ShedLock, and each lock with --job.";
    return html`
      <div class="jobs">
        <${Card} title="${count(jobs.length, "job")}, ${number(problems.length)} with problems" aside=${html`
          <${Tabs} name="Jobs to show" options=${[["All", link("jobs", "", { prefix }), !onlyProblems], ["Problems", link("jobs", "", { prefix, show: "problems" }), onlyProblems]]} />`}>
          <${Partial} may=${may} on=${["lock", "once"]} prefix=${prefix} objects="jobs" />
          ${full && html`<${Warning}>The list is full, so it may lack new jobs. Forget those that are retired.<//>`}
          <${Table} rows=${rows.slice(start, start + ROWS_MAX)} id=${(job) => `${job.kind} ${job.name}`} columns=${JOB_COLUMNS}
            empty=${empty} />
          ${rows.length > 0 && html`<${Signs} />`}
          <${Pages} first=${after && link("jobs", "", { prefix, show })} next=${rows.length > start + ROWS_MAX && link("jobs", "", { prefix, show, after: start + ROWS_MAX })} />
        <//>
      </div>`;
  };
  return html`
    <div class="title">
      <h1>Jobs</h1>
      <${Filter} name="Jobs that start with" value=${prefix} linkTo=${(prefix) => link("jobs", "", { prefix, show })} />
    </div>
    <${Loaded} live=${live}>${list}<//>
    <${CommandLine} line=${command("jobs", [], { prefix, stale: !hasLeader })} />`;
}

function Job({ name, kind }) {
  const { hasLeader } = useSession();
  const live = useLive(() => read(nameUrl("/v1/jobs", name, { kind })).then((job) => ({ ...job, now: Date.parse(job.now) })), [name, kind]);
  return html`
    <div class="title"><h1><a href=${link("jobs")}>Jobs</a> / <${Name} name=${name} /></h1></div>
    <${Loaded} live=${live}>${(job) => html`
      <section class="card job">
        <${Facts} of=${{
          State: html`<${State} job=${job} />`,
          Kind: job.kind,
          Schedule: schedule(job),
          Grace: job.schedule && duration(job.schedule.grace_ms),
          "Last success": lastSuccess(job),
          "Next due": nextDue(job),
        }} />
        ${job.other_schedule && html`<${Warning}>Some hosts state the schedule ${schedule({ schedule: job.other_schedule })}. Give all hosts the same one.<//>`}
        <${Strip} job=${job} />
        <${Signs} />
        <${Table} rows=${job.runs} id=${(run) => `${run.token} ${run.owner}`} columns=${RUN_COLUMNS} empty="The job has not run yet." />
      </section>`}
    <//>
    <${CommandLine} line=${command("jobs show", [name], { kind, stale: !hasLeader })} />`;
}

export const Jobs = ({ route: { name, query } }) => (name ? html`<${Job} name=${name} kind=${query.kind} />` : html`<${JobList} query=${query} />`);
