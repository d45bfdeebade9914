// Shows the command line that does the same as a view or an action.
import { useState } from "./lib/hooks.js";
import { fromText, hex, toText } from "./names.js";
import { html } from "./ui.js";

/** Quotes bytes as one word for a shell. Control characters become escapes, so that pasting is safe. */
function quote(bytes) {
  const text = toText(bytes);
  if (/^[A-Za-z0-9_@%+:,./-][A-Za-z0-9_@%+:,./=-]*$/.test(text)) {
    return text;
  }
  return /[\p{C}\p{Zl}\p{Zp}]/u.test(text)
    ? `$'${bytes.replace(/[^ -~]|['\\]/g, (byte) => `\\x${hex(byte)}`)}'`
    : `'${text.replaceAll("'", "'\\''")}'`;
}

export const fitsCommandLine = (bytes) => toText(bytes) !== null && !bytes.includes("\0");

/**
 * Returns a command of `lockstep`, or null if a command line cannot carry an argument. Operands and
 * the values of options are bytes or numbers; true is a flag; undefined, false and "" are left out.
 */
export function command(name, operands = [], options = {}) {
  const given = Object.entries({ ...options, endpoints: fromText(location.origin) })
    .filter(([, value]) => value !== undefined && value !== false && value !== "");
  if (![...operands, ...given.map(([, value]) => String(value))].every(fitsCommandLine)) {
    return null;
  }
  const flags = given.map(([option, value]) =>
    value === true ? `--${option}` : `--${option}${String(value).startsWith("-") ? "=" : " "}${quote(String(value))}`);
  const words = operands.map(quote);
  const dashed = operands.some((operand) => operand.startsWith("-"));
  return ["lockstep", name, ...(dashed ? [...flags, "--", ...words] : [...words, ...flags])].join(" ");
}

/** As command, for one whose first operand is a key, which may be given in base64. */
export const keyCommand = (name, [key, ...others], options) =>
  fitsCommandLine(key)
    ? command(name, [key, ...others], options)
    : command(name, [btoa(key), ...others], { "key-base64": true, ...options });

export function CommandLine({ line }) {
  const [copied, setCopied] = useState(null);
  const copy = () => navigator.clipboard.writeText(line).then(() => setCopied(line));
  // Browsers offer the clipboard only to pages from localhost or with TLS. One click selects the text.
  return line && html`
    <div class="command">
      <code>${line}</code>
      ${navigator.clipboard && html`<button type="button" onClick=${copy}>${copied === line ? "Copied" : "Copy"}</button>`}
    </div>`;
}
