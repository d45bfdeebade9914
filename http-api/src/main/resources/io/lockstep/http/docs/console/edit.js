// Writes or deletes one key, only if it is still at the revision that the user has seen.
import { get, getIfExists, keyUrl } from "./api.js";
import { fitsCommandLine, keyCommand } from "./command.js";
import { Confirm } from "./dialog.js";
import { Diff } from "./diff.js";
import { useMemo, useState } from "./lib/hooks.js";
import { bytesOf, fromText, hex, label, toText, visible } from "./names.js";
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

/** The field for the text of `editor`. `value` is what the editor has parsed. */
export const ValueField = ({ editor, text, value, onChange }) => html`
  <label>${editor.name}
    <textarea rows="8" spellcheck=${false} value=${text} aria-invalid=${value === null} onInput=${(event) => onChange(event.target.value)} />
  </label>
  ${value === null && html`<${Warning}>This is not hex. Write each byte as two of the digits 0 to 9 and a to f.<//>`}`;

/** Enter in the name of a new object leads to its value, and does not save an empty one. */
export function enterLeadsToValue(event) {
  if (event.key === "Enter" && !event.isComposing) {
    event.preventDefault();
    event.target.form.querySelector("textarea").focus();
  }
}

/** Reads a key with `read`; null if it does not exist. */
export async function readKey(read, name) {
  const key = await read(keyUrl("/v1/kv/", name));
  return key && { ...key, value: bytesOf(key, "value") };
}

/** Reads a key after a refused change, and says what has happened to it. `current` is undefined if the read fails. */
async function readConflict(name) {
  try {
    const current = await readKey(getIfExists, name);
    if (current) {
      return { current, cause: "somebody has changed the key" };
    }
    const { changes } = await get(keyUrl("/v1/changes/", name, { order: "newest", limit: 1 }));
    return { current, cause: { expire: "the key has expired", delete: "somebody has deleted the key" }[changes[0]?.type] ?? "the key is gone" };
  } catch {
    return { cause: "the key has changed or ended" };
  }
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
 * Edits the key `opened`, or restores its earlier version `restored`. Without both it creates a
 * key, and `name` is the start of that key. After a conflict, it saves on top of the other value.
 */
export function Edit({ name, current: opened, restored }) {
  const source = restored ?? opened;
  const editor = useMemo(() => editorFor(source?.value ?? ""), []);
  const [text, setText] = useState(editor.text);
  const [key, setKey] = useState(name);
  const [found, setFound] = useState();
  const hasConflict = found?.key === key;
  const current = hasConflict ? found.current : opened;
  const value = useMemo(() => editor.parse(text), [text]);
  const revision = current?.mod_revision ?? 0;
  const keepLease = Boolean(current?.lease);
  const type = (restored ?? current ?? opened)?.content_type;
  const losesLease = !keepLease && Boolean(restored?.lease || (!current && opened?.lease));
  const [typedTtl, setTtl] = useState("");
  const ttl = losesLease ? fromText(typedTtl.trim()) : "";
  const notJson = useMemo(() => jsonError(value, type, restored ? undefined : current?.value), [value, current]);
  const overwrites = hasConflict && Boolean(current);
  const verb = overwrites ? "Overwrite" : losesLease && !ttl ? "Save as permanent" : notJson ? "Save anyway" : "Save";
  async function run(send) {
    await send("PUT", keyUrl("/v1/kv/", key, { if_revision: revision, keep_lease: keepLease, ttl }), value, type ?? TEXT);
    if (!source) {
      location.assign(keyLink(key));
    }
  }
  async function conflict() {
    const other = await readConflict(key);
    if (other.current !== undefined) {
      setFound({ key, current: other.current });
    }
    return `${current ? `${other.cause} since you opened it` : "the key exists"}, so nothing was saved`;
  }
  return html`
    <${Confirm} title=${source ? `${restored ? "Restore" : "Edit"} ${label(name)}` : "New key"} verb=${verb} danger=${overwrites}
      ready=${key !== "" && value !== null && value !== current?.value} run=${run} done="Saved ${label(key)}." conflict=${conflict}
      line=${putCommand(key || "KEY", value, { "if-revision": revision, "keep-lease": keepLease, ttl, "content-type": type })}>
      ${!source && html`
        <label>Key${" "}
          <input required spellcheck=${false} defaultValue=${toText(name) ?? ""} onKeyDown=${enterLeadsToValue} onInput=${(event) => setKey(fromText(event.target.value))} />
        </label>`}
      <${ValueField} editor=${editor} text=${text} value=${value} onChange=${setText} />
      ${notJson && html`<${Warning}>This value is not valid JSON, so clients may fail to read it: ${notJson}.<//>`}
      ${losesLease && html`
        <${Warning}>
          This version had a lease or a time to live, and the saved key does not get it back.${" "}
          ${ttl ? "The key expires after the time below, and no client renews it." : "The key stays until somebody deletes it, even if the instance that wrote it is gone."}
        <//>
        <${Input} title="Time to live, such as 10m. Leave it empty for a permanent key" value=${typedTtl} onChange=${setTtl} />`}
      ${overwrites && html`<${Rival} author=${current.author} before=${opened?.value} after=${current.value} />`}
      ${current && value !== null && html`<${Diff} before=${current.value} after=${value} />`}
      <p>
        Clients that read or watch the key get this value at once.${" "}
        ${current ? `Saving fails if the key has changed since revision ${revision}.` : "Saving fails if the key exists."}
        ${keepLease && " The key stays on its lease."}
        ${current && current.content_type !== type && ` Its type becomes ${visible(type ?? "text")}.`}
      </p>
    <//>`;
}

/** The change that has caused a conflict. The difference to the user's value follows it. */
export const Rival = ({ author, before, after }) => html`
  <p>The change of <b>${author ? visible(author) : "the other client"}</b>:</p>
  <${Diff} before=${before} after=${after} />
  <p>Your value replaces theirs:</p>`;

export function Delete({ name, current: opened }) {
  const [current, setCurrent] = useState(opened);
  async function conflict() {
    const other = await readConflict(name);
    if (other.current !== undefined) {
      setCurrent(other.current);
    }
    return `${other.cause} since you opened it, so nothing was deleted`;
  }
  return html`
    <${Confirm} title="Delete ${label(name)}?" verb="Delete" danger ready=${Boolean(current)} done="Deleted ${label(name)}." conflict=${conflict}
      line=${current && keyCommand("kv delete", [name], { "if-revision": current.mod_revision })}
      run=${(send) => send("DELETE", keyUrl("/v1/kv/", name, { if_revision: current.mod_revision }))}>
      ${current && html`
        <p>Clients that read or watch the key see at once that it is gone. You can restore the value until its history is compacted.</p>
        <${Diff} before=${current.value} />`}
    <//>`;
}
