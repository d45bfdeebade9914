// The header of each view: the node's most urgent finding, and the age of the data if it is old.
import { Details, toneOf } from "./findings.js";
import { count, duration } from "./format.js";
import { link } from "./route.js";
import { html, sentence, Text } from "./ui.js";

const age = ({ confirmedAt }) =>
  Number.isNaN(confirmedAt) ? "this data is of unknown age" : `this data is ${duration(Date.now() - confirmedAt)} old`;

function headline(session) {
  const { problem, auth, cluster, findings, isCurrent, node = "The node" } = session;
  if (problem) {
    const what = problem.status === 0 ? `${node} does not answer` : `${node} refuses to answer`;
    return {
      tone: "bad",
      news: what,
      text: auth ? `${what}: ${age(session)}` : what,
      detail: problem.status === 0 ? "Open the console of another member." : sentence(problem.message),
    };
  }
  const [first] = findings;
  if (first) {
    const news = `${first.severity}: ${first.code}`;
    return { tone: toneOf(first), news, text: first.text, detail: isCurrent ? html`<${Details} finding=${first} />` : sentence(age(session)) };
  }
  const up = cluster?.members.length === 1 ? "The only member is up" : `All ${cluster?.members.length} members are up`;
  const text = cluster?.leader ? `${up}, and ${cluster.leader} leads` : `${node} is ready and has a leader`;
  return { tone: "good", news: text, text };
}

/** Screen readers announce `news`, which does not change with each new age. */
export function Health({ session }) {
  const { tone, news, text, detail } = headline(session);
  const { findings, problem } = session;
  return html`
    <header id="health" class=${tone}>
      <span class="unseen" role="status">${news}</span>
      <p class="headline">
        <strong><${Text} of=${text} /></strong>
        ${detail && html`<span>${detail}</span>`}
        ${findings.length > (problem ? 0 : 1) && html`<a class="badge ${tone}" href=${link("overview")}>${count(findings.length, "problem")}</a>`}
      </p>
    </header>`;
}
