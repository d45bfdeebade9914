// Shows a value as text, JSON or hex.
import { size } from "./format.js";
import { useMemo, useState } from "./lib/hooks.js";
import { hex, toText, visible } from "./names.js";
import { Card, html, Note } from "./ui.js";

/** Of a longer value the page shows the start, until the user asks for all. */
const SHOWN_CHARACTERS = 64 * 1024;

const INDENT_MAX = 32;

/** Returns null unless the bytes are text without control characters other than tabs and line ends. */
export function plainText(bytes) {
  return /[\0-\x08\x0e-\x1f]/.test(bytes) ? null : toText(bytes);
}

/** Indents a JSON object or array; null for other text. Numbers and strings keep their spelling. */
export function indentJson(text) {
  try {
    if (!/^\s*[[{]/.test(text) || !JSON.parse(text)) {
      return null;
    }
  } catch {
    return null;
  }
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.min(depth, INDENT_MAX))}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g, (token) => {
    if (token === "{" || token === "[") {
      depth++;
      return token + line();
    }
    if (token === "}" || token === "]") {
      depth--;
      return line() + token;
    }
    return token === "," ? `,${line()}` : token === ":" ? ": " : token.trim();
  });
}

export function hexDump(bytes) {
  const lines = [];
  for (let offset = 0; offset < bytes.length; offset += 16) {
    const row = bytes.slice(offset, offset + 16);
    const digits = Array.from(row, (byte) => hex(byte)).join(" ");
    lines.push(`${offset.toString(16).padStart(6, "0")}  ${digits.padEnd(47)}  ${row.replace(/[^ -~]/g, ".")}`);
  }
  return lines.join("\n");
}

export function Value({ bytes, title = "Value" }) {
  const [chosen, choose] = useState();
  const [whole, setWhole] = useState(false);
  const forms = useMemo(() => {
    const text = plainText(bytes);
    return { JSON: text === null ? null : indentJson(text), Text: text };
  }, [bytes]);
  const names = [...Object.keys(forms).filter((name) => forms[name] !== null), "Hex"];
  const form = names.includes(chosen) ? chosen : names[0];
  const text = useMemo(() => forms[form]?.replace(/[^\t\r\n]+/g, visible) ?? hexDump(bytes), [bytes, form]);
  const cut = !whole && text.length > SHOWN_CHARACTERS;
  const aside = html`
    ${size(bytes.length)}
    <div class="tabs" role="group" aria-label="Form of the value">
      ${names.map((name) => html`<button type="button" aria-pressed=${name === form} onClick=${() => choose(name)}>${name}</button>`)}
    </div>`;
  return html`
    <${Card} title=${title} aside=${aside}>
      ${bytes ? html`<pre class="value ${form}" tabindex="0">${cut ? text.slice(0, SHOWN_CHARACTERS) : text}</pre>` : html`<${Note}>The value is empty.<//>`}
      ${cut && html`<${Note}><button type="button" onClick=${() => setWhole(true)}>Show the whole value</button><//>`}
    <//>`;
}
