// Shows the lines in which two values differ.
import { count } from "./format.js";
import { useMemo, useState } from "./lib/hooks.js";
import { visible } from "./names.js";
import { html } from "./ui.js";
import { hexDump, indentJson, plainText } from "./value.js";

const CONTEXT_LINES = 2;
const LINES_FIRST = 12;
const LINES_MORE = 500;

/** A long line shows this much of each end of its changed part, and of the equal parts around it. */
const CHANGED_CHARACTERS = 200;
const CONTEXT_CHARACTERS = 60;

/** A shorter text takes no more room than the button that would replace it. */
const HIDDEN_CHARACTERS_MIN = 80;

/** The counterpart of a changed line is at most so many lines from the same place in the other value. */
const COUNTERPART_DISTANCE = 10;

/** The bound on the pairs of lines to compare. Beyond it, all changed lines count as replaced. */
const PAIRS_MAX = 250_000;

/** The lines of both values in the same form. An absent value has none. */
function linesOf(values) {
  const each = (of, convert) => of.map((value) => (value === undefined ? undefined : convert(value)));
  let texts = each(values, plainText);
  if (texts.includes(null)) {
    texts = each(values, hexDump);
  } else if (!values.includes(undefined)) {
    const indented = each(texts, indentJson);
    texts = indented.includes(null) || indented[0] === indented[1] ? texts : indented;
  }
  return texts.map((text) => text?.split("\n") ?? []);
}

const marked = (sign, lines) => lines.map((text) => ({ sign, text }));

/** Aligns two lists of lines by their longest common subsequence. */
function align(old, next) {
  if (old.length * next.length > PAIRS_MAX || old.length === 0 || next.length === 0) {
    return [...marked("-", old), ...marked("+", next)];
  }
  const common = Array.from({ length: old.length + 1 }, () => new Uint16Array(next.length + 1));
  for (let i = old.length - 1; i >= 0; i--) {
    for (let j = next.length - 1; j >= 0; j--) {
      common[i][j] = old[i] === next[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const lines = [];
  for (let i = 0, j = 0; i < old.length || j < next.length; ) {
    if (old[i] === next[j]) {
      lines.push({ sign: " ", text: old[i++] });
      j++;
    } else if (j === next.length || (i < old.length && common[i + 1][j] >= common[i][j + 1])) {
      lines.push({ sign: "-", text: old[i++] });
    } else {
      lines.push({ sign: "+", text: next[j++] });
    }
  }
  return lines;
}

/** How many elements two lists or texts share at their start, and then at their end. */
function sharedEnds(old, next) {
  const shorter = Math.min(old.length, next.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && old[head] === next[head]) {
    head++;
  }
  while (head + tail < shorter && old.at(-1 - tail) === next.at(-1 - tail)) {
    tail++;
  }
  return { head, tail };
}

/** Gives each changed line its `place` in its run of changed lines, and the `opposite` lines of that run. */
function withOpposites(lines) {
  let run;
  return lines.map((line) => {
    if (line.sign === " ") {
      run = undefined;
      return line;
    }
    run ??= { "-": [], "+": [] };
    return { ...line, place: run[line.sign].push(line.text) - 1, opposite: run[line.sign === "-" ? "+" : "-"] };
  });
}

/** The changed lines with some context. A line without a sign stands for lines that are left out. */
export function difference(before, after) {
  const [old, next] = linesOf([before, after]);
  const { head, tail } = sharedEnds(old, next);
  const lines = [
    ...marked(" ", old.slice(0, head)),
    ...withOpposites(align(old.slice(head, old.length - tail), next.slice(head, next.length - tail))),
    ...marked(" ", old.slice(old.length - tail)),
  ];
  const near = (i) => lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some((line) => line.sign !== " ");
  return lines.flatMap((line, i) => (near(i) ? [line] : i === 0 || near(i - 1) ? [{ sign: "", text: "…" }] : []));
}

const CLASSES = { "-": "removed", "+": "added" };

/** Whether a cut at `index` would split a character that has two code units. */
const splitsCharacter = (text, index) => text.codePointAt(index - 1) > 0xffff;

/** Splits a line into the start and the end that it shares with its most similar opposite line, and the part between. */
function partsOf({ text, place = 0, opposite = [] }) {
  const { head, tail } = opposite.slice(Math.max(0, place - COUNTERPART_DISTANCE), place + COUNTERPART_DISTANCE + 1)
    .map((other) => sharedEnds(text, other))
    .reduce((best, ends) => (ends.head + ends.tail > best.head + best.tail ? ends : best), { head: 0, tail: 0 });
  // Unrelated lines share a few characters by chance.
  if (head + tail < Math.min(text.length / 2, CONTEXT_CHARACTERS)) {
    return ["", text, ""];
  }
  const from = head - splitsCharacter(text, head);
  const to = text.length - tail + splitsCharacter(text, text.length - tail);
  return [text.slice(0, from), text.slice(from, to), text.slice(to)];
}

const escaped = (text) => text.replace(/[^\t]+/g, visible);

/** A text with `ends` characters at each end. A button stands for its middle. */
function Shortened({ text, ends }) {
  const [whole, setWhole] = useState(false);
  const [from, to] = [ends, text.length - ends].map((index) => index + splitsCharacter(text, index));
  if (whole || to - from < HIDDEN_CHARACTERS_MIN) {
    return escaped(text);
  }
  const button = html`<button type="button" onClick=${() => setWhole(true)}>${count(to - from, "more character")}</button>`;
  return [escaped(text.slice(0, from)), button, escaped(text.slice(to))];
}

function Line({ line }) {
  const [head, changed, tail] = useMemo(() => partsOf(line), [line]);
  const context = (text) => html`<${Shortened} text=${text} ends=${CONTEXT_CHARACTERS} />`;
  const middle = line.sign === " " ? context(changed) : html`<${Shortened} text=${changed} ends=${CHANGED_CHARACTERS} />`;
  return html`
    <div class=${CLASSES[line.sign]}>
      <span>${line.sign}</span>${context(head)}${changed && (head || tail) ? html`<mark>${middle}</mark>` : middle}${context(tail)}
    </div>`;
}

/** `before` and `after` are bytes, or undefined if the key does not exist. */
export function Diff({ before, after }) {
  const [shown, setShown] = useState(LINES_FIRST);
  const lines = useMemo(() => difference(before, after), [before, after]);
  if (before === after) {
    return html`<p class="same">The value is the same.</p>`;
  }
  const hidden = lines.length - shown;
  return html`
    <div class="diff">
      ${lines.slice(0, shown).map((line) => html`<${Line} line=${line} />`)}
      ${hidden > 0 && html`<button type="button" onClick=${() => setShown(shown + LINES_MORE)}>${count(hidden, "more line")}</button>`}
    </div>`;
}
