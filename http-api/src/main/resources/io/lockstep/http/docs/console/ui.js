// The parts that all views use. Preact sets each interpolated value as text, never as markup.
import { list, percent } from "./format.js";
import { useEffect, useLayoutEffect, useRef, useState } from "./lib/hooks.js";
import htm from "./lib/htm.js";
import { h } from "./lib/preact.js";
import { fromText, label, toText, visible } from "./names.js";

export const html = htm.bind(h);

const TYPING_MILLIS = 250;

export const Card = ({ title, aside, children }) => html`
  <section class="card" aria-label=${title}>
    <header><h2>${title}</h2>${aside && html`<div class="aside">${aside}</div>`}</header>
    ${children}
  </section>`;

export const Note = ({ children }) => html`<p class="note">${children}</p>`;

export const Badge = ({ tone = "", children }) => html`<span class="badge ${tone}">${children}</span>`;

/** A blank at either end of a name would be invisible. */
const withBlanks = (name) => label(name).replace(/^ +| +$/g, (blanks) => "␣".repeat(blanks.length));

export const Name = ({ name, href }) =>
  href ? html`<a class="name" href=${href}>${withBlanks(name)}</a>` : html`<span class="name">${withBlanks(name)}</span>`;

/** Text from a user, which may be long and have no spaces. */
export const Text = ({ of }) => html`<span class="text">${visible(of)}</span>`;

/** As Text, for a cell or a fact that is left out without text. */
export const textIfAny = (text) => text && html`<${Text} of=${text} />`;

export const Warning = ({ children }) => html`<p class="warning" role="alert">${children}</p>`;

export const sentence = (text) => `${text[0].toUpperCase()}${text.slice(1)}.`;

export const Failure = ({ problem }) => html`<p class="problem" role="alert">${sentence(problem.message)}</p>`;

/** Shows the result of useLive. The child is a function of the data. */
export function Loaded({ live, children }) {
  if (live.data !== undefined) {
    return children(live.data);
  }
  return live.problem ? html`<${Failure} problem=${live.problem} />` : html`<p class="note loading">Loading…</p>`;
}

const isShown = (content) => Boolean(content) || content === 0;

/** A table. `columns` maps each heading to the function that returns its cell. Empty columns are left out. */
export function Table({ rows, id, columns, empty }) {
  const shown = Object.entries(columns).filter(([, of]) => of && rows.some((row, i) => isShown(of(row, i))));
  if (rows.length === 0) {
    return html`<${Note}>${empty}<//>`;
  }
  const cell = (heading, content) =>
    html`<td data-label=${heading}>${isShown(content) ? html`<div>${content}</div>` : null}</td>`;
  return html`
    <div class="table">
      <table>
        <thead><tr>${shown.map(([heading]) => html`<th scope="col">${heading}</th>`)}</tr></thead>
        <tbody>
          ${rows.map((row, i) => html`<tr key=${id(row)}>${shown.map(([heading, of]) => cell(heading, of(row, i)))}</tr>`)}
        </tbody>
      </table>
    </div>`;
}

/** Names with values. An entry without a value is left out. */
export const Facts = ({ of }) => html`
  <dl class="facts">
    ${Object.entries(of).map(([name, value]) =>
      isShown(value) ? html`<div><dt>${name}</dt><dd>${value}</dd></div>` : null)}
  </dl>`;

/** A choice between links. Each option is a text, an address, and whether it is the current one. */
export const Tabs = ({ name, options }) => html`
  <nav class="tabs" aria-label=${name}>
    ${options.map(([text, href, current]) => html`<a href=${href} aria-current=${current ? "true" : undefined}>${text}</a>`)}
  </nav>`;

/** A bar for a share. It changes its colour near 100%, unless it is `neutral`. */
export const Meter = ({ share, neutral }) => html`
  <span class="meter ${neutral ? "" : share >= 1 ? "bad" : share >= 0.8 ? "warn" : ""}">
    <span class="track"><span style=${{ width: `${Math.min(100, share * 100)}%` }} /></span>${percent(share)}
  </span>`;

/** A field with a label. Calls `onChange` with each new text. */
export const Input = ({ title, onChange, ...attributes }) => html`
  <label>${title} <input spellcheck=${false} autocomplete="off" onInput=${({ target }) => onChange(target.value)} ...${attributes} /></label>`;

/** A checkbox for each of `options`. Calls `onChange` with the chosen ones. */
export const Choices = ({ title, options, chosen, onChange }) => html`
  <fieldset class="choices">
    <legend>${title}</legend>
    ${options.map((option) => html`
      <label key=${option}>
        <input type="checkbox" value=${option} checked=${chosen.includes(option)}
          onChange=${({ target }) => onChange(options.filter((each) => (each === option ? target.checked : chosen.includes(each))))} />
        <${Text} of=${option} />
      </label>`)}
  </fieldset>`;

/** A field for bytes. Calls `onChange` when the user pauses. */
export function Field({ value, onChange, ...attributes }) {
  const [typed, setTyped] = useState(null);
  const timer = useRef();
  const reported = useRef();
  const latest = useRef();
  latest.current = onChange;
  useEffect(() => () => clearTimeout(timer.current), []);
  // The typed text stays until `value` changes from another cause, such as a link.
  useLayoutEffect(() => {
    if (value !== reported.current) {
      clearTimeout(timer.current);
      setTyped(null);
    }
    reported.current = undefined;
  }, [value]);
  const onInput = ({ target }) => {
    const bytes = fromText(target.value);
    setTyped(target.value);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      reported.current = bytes;
      latest.current(bytes);
    }, TYPING_MILLIS);
  };
  return html`<input value=${typed ?? toText(value) ?? label(value)} onInput=${onInput} spellcheck=${false} autocomplete="off" ...${attributes} />`;
}

/** A field that narrows a list. It replaces the address by the one that `linkTo` returns. */
export const Filter = ({ name, value, linkTo }) => html`
  <${Field} type="search" placeholder=${name} aria-label=${name} value=${value}
    onChange=${(bytes) => location.replace(linkTo(bytes))} />`;

/** The names and prefixes that a list omits, each with its address. */
export const AlsoReadable = ({ links }) => links.length > 0 && html`
  <p class="note names">You may also read: ${links.map(([name, href]) => html`<${Name} name=${name} href=${href} /> `)}</p>`;

/** Says that a view lacks objects, unless the user may read all names of the kinds `on` under `prefix`. */
export function Partial({ may, on, prefix = "", objects }) {
  const missing = [on].flat().filter((kind) => !may.prefix(kind, "read", prefix));
  return missing.length > 0 && html`
    <p class="note partial">This shows only the ${objects} that your user may read. To see all, it needs ${list(missing.map((kind) => `${kind}:read`))}.</p>`;
}

const PAGE_ROWS = 100;

/**
 * Divides rows that the console has read at once into pages. `offset` is from the address. Returns
 * the `rows` of the page, the position of its `first` row, and that of the `next` page if there is one.
 */
export function pageOf(all, offset) {
  const last = Math.max(0, Math.ceil(all.length / PAGE_ROWS) - 1) * PAGE_ROWS;
  const first = Math.min(last, Math.max(0, Number.parseInt(offset, 10) || 0));
  return { rows: all.slice(first, first + PAGE_ROWS), first, next: first < last ? first + PAGE_ROWS : undefined };
}

/** Links to the first and the next page of a list. */
export const Pages = ({ first, next }) =>
  first || next
    ? html`<p class="pages">${first && html`<a href=${first}>First page</a>`}${next && html`<a href=${next}>Next page</a>`}</p>`
    : null;
