// Writes or deletes one key, only if it is still at the revision that the user has seen.
import { keyUrl } from "./api.js";
import { fitsCommandLine, keyCommand } from "./command.js";
import { Confirm } from "./dialog.js";
import { Diff } from "./diff.js";
import { useMemo, useState } from "./lib/hooks.js";
import { fromText, hex, label, toText, visible } from "./names.js";
import { keyLink } from "./route.js";
import { html, Input, Warning } from "./ui.js";
import { indentJson, plainText } from "./value.js";

const TEXT = "text/plain; charset=utf-8";

/** The command line reads a longer value from a file. */
const INLINE_BYTES_MAX = 200;

/**
 * Converts between a value and the text of a text area, which turns each line end into LF. A value
 * that would not survive this is edited as hex. `parse` returns null for text that is not valid.
 */
export function editorFor(bytes) {
  const text = plainText(bytes);
  if (text !== null && !text.includes("\r")) {
    return { name: "Value", text, parse: fromText };
  }
  if (text !== null && !/\r(?!\n)|(?<!\r)\n/.test(text)) {
    return { name: "Value", text: text.replaceAll("\r", ""), parse: (typed) => fromText(typed.replaceAll("\n", "\r\n")) };
  }
  const parse = (typed) => {
    const digits = typed.replace(/\s/g, "");
    const valid = digits.length % 2 === 0 && !/[^0-9a-f]/i.test(digits);
    return valid ? digits.replace(/../g, (pair) => String.fromCharCode(parseInt(pair, 16))) : null;
  };
  return { name: "Value, as pairs of hex digits", text: Array.from(bytes, (byte) => hex(byte)).join(" "), parse };
}

/** Returns why the value is not JSON, if its type or the value that it replaces is JSON. */
function jsonError(value, type, replaced) {
  const expected = /^[^;]*[/+]json\s*(;|$)/i.test(type ?? "") || (replaced !== undefined && indentJson(toText(replaced) ?? "") !== null);
  if (!expected || value === null) {
    return null;
  }
  const text = toText(value);
  try {
    JSON.parse(text);
    return text === null ? "it is not UTF-8" : null;
  } catch (error) {
    return visible(error.message);
  }
}

function putCommand(key, value, options) {
  const inline = value !== null && value.length <= INLINE_BYTES_MAX && fitsCommandLine(value);
  return keyCommand("kv put", inline ? [key, value] : [key], options) + (inline ? "" : " < FILE");
}

/**
 * Edits the key `current`, or restores its earlier version `restored`. Without both it creates a
 * key, and `name` is the start of that key.
 */
export function Edit({ name, current, restored }) {
  const source = restored ?? current;
  const editor = useMemo(() => editorFor(source?.value ?? ""), []);
  const [text, setText] = useState(editor.text);
  const [key, setKey] = useState(name);
  const value = useMemo(() => editor.parse(text), [text]);
  const revision = current?.mod_revision ?? 0;
  const keepLease = Boolean(current?.lease);
  const type = source?.content_type;
  const [typedTtl, setTtl] = useState("");
  const ttl = fromText(typedTtl.trim());
  const losesLease = Boolean(restored?.lease) && !keepLease;
  const notJson = useMemo(() => jsonError(value, type, restored ? undefined : current?.value), [value]);
  const verb = losesLease && !ttl ? "Save as permanent" : notJson ? "Save anyway" : "Save";
  async function run(send) {
    await send("PUT", keyUrl("/v1/kv/", key, { if_revision: revision, keep_lease: keepLease, ttl }), value, type ?? TEXT);
    if (!source) {
      location.assign(keyLink(key));
    }
  }
  return html`
    <${Confirm} title=${source ? `${restored ? "Restore" : "Edit"} ${label(name)}` : "New key"} verb=${verb}
      ready=${key !== "" && value !== null && value !== current?.value} run=${run} done="Saved ${label(key)}."
      line=${putCommand(key || "KEY", value, { "if-revision": revision, "keep-lease": keepLease, ttl, "content-type": type })}
      conflict=${current ? "somebody has changed the key since you opened it, so nothing was saved. Copy your text, and open the key again" : "the key exists, so nothing was saved"}>
      ${!source && html`
        <label>Key <input required spellcheck=${false} defaultValue=${toText(name) ?? ""} onInput=${(event) => setKey(fromText(event.target.value))} /></label>`}
      <label>${editor.name}
        <textarea rows="8" spellcheck=${false} value=${text} aria-invalid=${value === null} onInput=${(event) => setText(event.target.value)} />
      </label>
      ${notJson && html`<${Warning}>This value is not valid JSON, so clients may fail to read it: ${notJson}.<//>`}
      ${losesLease && html`
        <${Warning}>
          This version had a lease or a time to live, and the restored key does not get it back.${" "}
          ${ttl ? "The key expires after the time below, and no client renews it." : "The key stays until somebody deletes it, even if the instance that wrote it is gone."}
        <//>
        <${Input} title="Time to live, such as 10m. Leave it empty for a permanent key" value=${typedTtl} onChange=${setTtl} />`}
      ${current && value !== null && html`<${Diff} before=${current.value} after=${value} />`}
      <p>
        Clients that read or watch the key get this value at once.${" "}
        ${current ? `Saving fails if the key has changed since revision ${revision}.` : "Saving fails if the key exists."}
        ${keepLease && " The key stays on its lease."}
      </p>
    <//>`;
}

export const Delete = ({ name, current }) => html`
  <${Confirm} title="Delete ${label(name)}?" verb="Delete" danger done="Deleted ${label(name)}."
    line=${keyCommand("kv delete", [name], { "if-revision": current.mod_revision })}
    run=${(send) => send("DELETE", keyUrl("/v1/kv/", name, { if_revision: current.mod_revision }))}
    conflict="somebody has changed the key since you opened it, so nothing was deleted">
    <p>Clients that read or watch the key see at once that it is gone. You can restore the value until its history is compacted.</p>
    <${Diff} before=${current.value} />
  <//>`;
