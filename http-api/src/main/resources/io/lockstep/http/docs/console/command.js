// Shows the command line that does the same as a view or an action.
import { ROOT } from "./api.js";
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
 * An array repeats its option.
 */
export function command(name, operands = [], options = {}) {
  // An endpoint cannot have a path.
  const given = Object.entries({ ...options, endpoints: ROOT.pathname === "/" && fromText(ROOT.origin) })
    .filter(([, value]) => value !== undefined && value !== false && value !== "")
    .flatMap(([option, value]) => [value].flat().map((each) => [option, each]));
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

/** A browser would break a line after the dashes of an option, which then looks like two words. */
const keepOptionsWhole = (text) => text.split(/(?<= )(--[a-z-]{1,20})/).map((part, i) => (i % 2 ? html`<span>${part}</span>` : part));

/** Shows text to copy. */
export function Copyable({ text, kind }) {
  const [copied, setCopied] = useState(null);
  const copy = () => navigator.clipboard.writeText(text).then(() => setCopied(text));
  // Browsers offer the clipboard only to pages from localhost or with TLS. One click selects the text.
  return html`
    <div class="copyable ${kind}">
      <code>${keepOptionsWhole(text)}</code>
      ${navigator.clipboard && html`<button type="button" onClick=${copy}>${copied === text ? "Copied" : "Copy"}</button>`}
    </div>`;
}

export const CommandLine = ({ line }) => line && html`<${Copyable} text=${line} kind="command" />`;
