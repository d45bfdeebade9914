// Says in words what is wrong with the cluster, and what follows from it.
import { read } from "./api.js";
import { count, duration, list, percent } from "./format.js";
import { useLive } from "./live.js";
import { JOB_PROBLEMS } from "./lock-problems.js";
import { bytesOf, label, visible } from "./names.js";
import { link } from "./route.js";
import { html, sentence } from "./ui.js";

/** The same share as that of the alert. */
const QUOTA_WARNING_SHARE = 0.8;

/** The header reads the quotas of the teams and the problems of locks and jobs with every fifth session. */
const REPORT_TICKS = 5;

const NAME_CHARACTERS_MAX = 60;

/** The limits of a team's quota that fill up, with their names. */
const LIMITS = {
  keys: "keys",
  bytes: "size",
  leases: "leases",
  locks: "locks and waiters",
  stored_answers: "stored answers",
  watches: "watches",
  history_bytes: "recent history",
  object_bytes: "other objects",
};

/** The checks of /readyz that `availability` reports in its own words. */
const OF_AVAILABILITY = ["leader", "confirmed"];

const ids = (members) => list(members.map((member) => member.id));

const age = ({ confirmedAt }) =>
  Number.isNaN(confirmedAt) ? "this data is of unknown age" : `this data is ${duration(Date.now() - confirmedAt)} old`;

function withoutLeader(session, down, spare) {
  const { cluster, node, checks } = session;
  if (cluster && spare < 0) {
    return {
      tone: "bad",
      text: `${down}: writes are refused, and ${age(session)}`,
      detail: `${node} cannot reach ${ids(cluster.members.filter((member) => !member.connected))}. ` +
        "Start them, or repair the network. If they still run, they may serve clients without this node. " +
        "Only if a majority is lost for good, create a new cluster from a remaining member: see 'lockstep recover --help'.",
    };
  }
  return {
    tone: "bad",
    text: `${node} has no leader: writes are refused until one is elected, and ${age(session)}`,
    detail: sentence(checks.find((check) => check.name === "leader" && !check.ok)?.detail ?? `${node} cannot reach ${cluster?.leader ?? "a leader"}`),
  };
}

function availability(session) {
  const { cluster, checks, hasLeader, node } = session;
  const members = cluster?.members ?? [];
  const lost = members.filter((member) => !member.connected);
  const voters = members.filter((member) => member.voter);
  const spare = voters.filter((member) => member.connected).length - (Math.floor(voters.length / 2) + 1);
  const down = `${lost.length} of ${members.length} members ${lost.length === 1 ? "is" : "are"} down`;
  const leader = members.find((member) => member.id === cluster.leader);
  // A node names its leader until a timeout passes, also if that leader is gone or has lost its majority.
  if (!hasLeader || (leader && (!leader.connected || (leader.self && spare < 0)))) {
    return withoutLeader(session, down, spare);
  }
  if (checks.some((check) => check.name === "confirmed" && !check.ok)) {
    return { tone: "bad", text: `${node} is behind its leader: reads here may time out, and ${age(session)}` };
  }
  if (cluster && spare < 0) {
    return {
      tone: "bad",
      text: `${node} cannot reach ${lost.length} of ${members.length} members: writes work only if ${cluster.leader} reaches a majority`,
      detail: `${node} cannot reach ${ids(lost)}.`,
    };
  }
  if (lost.length > 0) {
    const learners = lost.filter((member) => !member.voter);
    const margin = spare > 0 ? `it survives ${count(spare, "more failure")}` : "one more failure stops writes";
    return {
      tone: "warn",
      text: `${down}${learners.length > 0 ? ` (${learners.length} without a vote)` : ""}: the cluster works, ${spare > 0 ? "and" : "but"} ${margin}`,
      detail: `${node} cannot reach ${ids(lost)}.`,
    };
  }
  const up = members.length === 1 ? "The only member is up" : `All ${members.length} members are up`;
  return { tone: "good", text: cluster ? `${up}, and ${cluster.leader} leads` : `${node} is ready and has a leader` };
}

/** The overview has a warning with the command for each of these nodes. */
function predecessors({ predecessor_members: nodes = [] }) {
  const known = nodes.filter((node) => node.id);
  if (known.length === 0) {
    return [];
  }
  return [{
    tone: "bad",
    text: `The cluster that this one has replaced still runs on ${ids(known)}: a lock can have two holders`,
    detail: html`<a href=${link("overview")}>Show how to stop it</a>`,
  }];
}

function space({ members, state }) {
  const short = members.filter((member) => member.disk_short);
  const share = state.quota_bytes > 0 ? state.used_bytes / state.quota_bytes : 0;
  const quota = `The state uses ${percent(share)} of its quota`;
  return [
    short.length > 0 && { tone: "warn", text: `The disk of ${ids(short)} is nearly full: free some space` },
    share >= 1 && { tone: "bad", text: `${quota}: writes that add data are refused` },
    share >= QUOTA_WARNING_SHARE && share < 1 && { tone: "warn", text: `${quota}: at 100% writes that add data are refused` },
  ].filter(Boolean);
}

/** Names the team that is nearest to a limit of its quota. A limit of 0 forbids something, and does not fill up. */
function teams({ prefixes, users }) {
  const near = [...prefixes, ...users]
    .flatMap((row) => Object.keys(LIMITS).filter((limit) => row.quota?.[limit] > 0).map((limit) => ({ row, limit, share: row[limit] / row.quota[limit] })))
    .filter(({ share }) => share >= QUOTA_WARNING_SHARE)
    .sort((a, b) => b.share - a.share);
  if (near.length === 0) {
    return [];
  }
  const [{ row, limit, share }] = near;
  const [kind, name] = row.user === undefined ? ["prefix", label(bytesOf(row, "prefix"))] : ["user", visible(row.user)];
  const short = name.length > NAME_CHARACTERS_MAX ? `${name.slice(0, NAME_CHARACTERS_MAX)}…` : name;
  const others = near.length > 1 && `${count(near.length - 1, "other limit")} ${near.length === 2 ? "is" : "are"} at ${percent(QUOTA_WARNING_SHARE)} or more. `;
  return [{
    tone: "warn",
    text: `The ${kind} ${short} uses ${percent(share)} of its quota for ${LIMITS[limit]}: ${share < 1 ? "at 100% " : ""}the cluster refuses more`,
    detail: html`${others}<a href=${link("usage")}>Show the usage</a>`,
  }];
}

/** The report has deadlocks first. The header names one. */
const deadlocks = ({ items }) => items.slice(0, 1).filter((item) => item.problem === "deadlock").map((item) => ({
  tone: "warn",
  text: "Clients are in a deadlock: they wait until one of them gives up",
  detail: html`<a href=${link(`${item.kind}s`, bytesOf(item, "name"))}>Show the cycle</a>`,
}));

/** A job can have several problems. The report omits paused jobs. */
function jobs({ items, more }) {
  const ofJobs = items.filter((item) => item.problem in JOB_PROBLEMS);
  const total = new Set(ofJobs.map((item) => `${item.kind} ${bytesOf(item, "name")}`)).size;
  if (total === 0) {
    return [];
  }
  const parts = Object.entries(JOB_PROBLEMS)
    .map(([problem, words]) => [ofJobs.filter((item) => item.problem === problem).length, words])
    .filter(([found]) => found > 0);
  return [{
    tone: "warn",
    text: `${more ? "At least " : ""}${count(total, "job")} ${total === 1 ? "has a problem" : "have problems"}: ${parts.map((part) => part.join(" ")).join(", ")}`,
    detail: html`<a href=${link("jobs", "", { show: "problems" })}>Show the jobs</a>`,
  }];
}

const omittedJobs = (report) => (report.jobs_omitted ? [{
  tone: "warn",
  text: "In the last day, the cluster has had no room to record a job",
  detail: html`It reports no problem of that job. <a href=${link("jobs")}>Forget retired jobs</a>, or raise the quota.`,
}] : []);

/** The findings about the session, the quotas and the problems of locks and jobs, the worst first. */
export function findings(session, quotas, problems) {
  const { problem, cluster, checks, node = "The node" } = session;
  if (problem) {
    const what = problem.status === 0 ? `${node} does not answer` : `${node} refuses to answer`;
    return [{
      tone: "bad",
      text: checks ? `${what}: ${age(session)}` : what,
      detail: problem.status === 0 ? "Open the console of another member." : sentence(problem.message),
    }];
  }
  const all = [
    availability(session),
    ...checks
      .filter((check) => !check.ok && !OF_AVAILABILITY.includes(check.name))
      .map((check) => ({ tone: "bad", text: `${node} fails its ${check.name} check`, detail: sentence(check.detail) })),
    ...(cluster ? [...predecessors(cluster), ...space(cluster)] : []),
    ...(quotas ? teams(quotas) : []),
    ...(problems ? [...deadlocks(problems), ...jobs(problems), ...omittedJobs(problems)] : []),
  ];
  return ["bad", "warn", "good"].flatMap((tone) => all.filter((finding) => finding.tone === tone));
}

/** The header of each view. Screen readers announce a change of its first words, not each new age. */
export function Health({ session }) {
  const { data: quotas } = useLive(() => read("/v1/quotas"), [], Math.floor(session.tick / REPORT_TICKS));
  const { data: problems } = useLive(() => read("/v1/lock-reports/problems?limit=100"), [], Math.floor(session.tick / REPORT_TICKS));
  const [first, ...others] = findings(session, quotas, problems);
  const warnings = session.cluster?.warnings ?? [];
  return html`
    <header id="health" class=${first.tone}>
      <span class="unseen" role="status">${first.text.split(":")[0]}</span>
      <p class="headline">
        <strong>${first.text}</strong>
        ${warnings.length > 0 && html`<a class="badge warn" href="#/overview">${count(warnings.length, "warning")}</a>`}
        ${first.detail && html`<span>${first.detail}</span>`}
      </p>
      ${others.map((finding) => html`<p>${finding.text}. ${finding.detail}</p>`)}
    </header>`;
}
