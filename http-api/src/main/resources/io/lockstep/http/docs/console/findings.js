// Shows the problems that the node has found. The node words them; the console only adds links.
import { bytesOf } from "./names.js";
import { link } from "./route.js";
import { Card, html, Text } from "./ui.js";

const TONES = { critical: "bad", warning: "warn" };

export const toneOf = (finding) => TONES[finding.severity];

const ofLocks = (view) => ({ objects: "locks", linkTo: (name) => link(view, name) });
const ofQuotas = { objects: "quotas", linkTo: () => link("usage") };

/** The kinds of subjects that have a view. */
const SUBJECTS = {
  lock: ofLocks("locks"),
  election: ofLocks("elections"),
  semaphore: ofLocks("semaphores"),
  shard: { objects: "shards", linkTo: (name) => link("shards", name) },
  sequence: { objects: "ids", linkTo: (prefix) => link("ids", "", { prefix }) },
  prefix: ofQuotas,
  user: ofQuotas,
};

/** A once and a lock can have the same name, so the address of a job has its kind. */
function placeOf({ code, subject: { kind } }) {
  if (code.startsWith("job-") || kind === "once") {
    return { objects: "jobs", linkTo: (name) => (name ? link("jobs", name, { kind }) : link("jobs")) };
  }
  return SUBJECTS[kind] ?? { objects: "the cluster" };
}

export function Details({ finding }) {
  const href = placeOf(finding).linkTo?.(bytesOf(finding.subject, "name"));
  return href && html`<a href=${href}>Details</a>`;
}

/** All findings, with a card for each kind of object. */
export function Findings({ findings }) {
  return [...Map.groupBy(findings, (finding) => placeOf(finding).objects)].map(([objects, ofObjects]) => html`
    <${Card} key=${objects} title="Problems of ${objects}">
      ${ofObjects.map((finding) => html`
        <p class="warning ${toneOf(finding)}" data-code=${finding.code}><${Text} of=${finding.text} /> <${Details} finding=${finding} /></p>`)}
    <//>`);
}
