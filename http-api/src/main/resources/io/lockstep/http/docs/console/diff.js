// Shows the lines in which two values differ.
import { count } from "./format.js";
import { useMemo, useState } from "./lib/hooks.js";
import { visible } from "./names.js";
import { html } from "./ui.js";
import { hexDump, indentJson, plainText } from "./value.js";

const CONTEXT_LINES = 2;
const LINES_FIRST = 12;
const LINES_MORE = 500;
const LINE_CHARACTERS_MAX = 2000;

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

/** The changed lines with some context. A line without a sign stands for lines that are left out. */
export function difference(before, after) {
  const [old, next] = linesOf([before, after]);
  const shorter = Math.min(old.length, next.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && old[head] === next[head]) {
    head++;
  }
  while (head + tail < shorter && old.at(-1 - tail) === next.at(-1 - tail)) {
    tail++;
  }
  const lines = [
    ...marked(" ", old.slice(0, head)),
    ...align(old.slice(head, old.length - tail), next.slice(head, next.length - tail)),
    ...marked(" ", old.slice(old.length - tail)),
  ];
  const near = (i) => lines.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).some((line) => line.sign !== " ");
  return lines.flatMap((line, i) => (near(i) ? [line] : i === 0 || near(i - 1) ? [{ sign: "", text: "…" }] : []));
}

const CLASSES = { "-": "removed", "+": "added" };

const shortened = (text) => (text.length > LINE_CHARACTERS_MAX ? `${text.slice(0, LINE_CHARACTERS_MAX)}…` : text);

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
      ${lines.slice(0, shown).map(({ sign, text }) =>
        html`<div class=${CLASSES[sign]}><span>${sign}</span>${shortened(text).replace(/[^\t]+/g, visible)}</div>`)}
      ${hidden > 0 && html`<button type="button" onClick=${() => setShown(shown + LINES_MORE)}>${count(hidden, "more line")}</button>`}
    </div>`;
}
