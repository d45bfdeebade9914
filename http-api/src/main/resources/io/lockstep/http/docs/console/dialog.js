// Asks for a confirmation before an action.
import { changeSender } from "./api.js";
import { CommandLine } from "./command.js";
import { useLayoutEffect, useMemo, useRef, useState } from "./lib/hooks.js";
import { useSession } from "./live.js";
import { Failure, html } from "./ui.js";

/**
 * A button that opens the dialog `dialog`. The dialog keeps the data of that moment, so the action
 * applies to the state that the user has seen.
 */
export function Action({ dialog, danger, name, children }) {
  const { hasLeader, openDialog } = useSession();
  return html`
    <button type="button" class=${danger ? "danger" : ""} aria-label=${name} disabled=${!hasLeader}
      title=${hasLeader ? undefined : "This node has no leader, so it cannot make changes."}
      onClick=${() => openDialog(dialog())}>${children}</button>`;
}

/** A modal dialog. `element` is a reference that gets its element. */
export function Modal({ title, element, onSubmit, children }) {
  const { openDialog } = useSession();
  useLayoutEffect(() => element.current.showModal(), []);
  return html`
    <dialog ref=${element} aria-labelledby="dialog-title" onClose=${() => openDialog(null)}>
      <form onSubmit=${onSubmit}>
        <h2 id="dialog-title">${title}</h2>
        ${children}
      </form>
    </dialog>`;
}

/**
 * A dialog whose children name the consequence of a change. `run` makes the change with the function
 * that it gets. `done` reports it, as a text or a function of the result; or `next` returns a dialog
 * that shows the result. `conflict` replaces the message of the node if the object has changed meanwhile.
 */
export function Confirm({ title, verb, danger, line, ready = true, run, done, next, conflict, onConflict, children }) {
  const { openDialog, announce, refresh } = useSession();
  const element = useRef();
  const send = useMemo(changeSender, []);
  const [{ running, problem }, setState] = useState({});
  async function submit(event) {
    event.preventDefault();
    if (running || !ready) {
      return;
    }
    setState({ running: true });
    try {
      const result = await run(send);
      if (next) {
        openDialog(next(result));
      } else {
        announce(typeof done === "function" ? done(result) : done);
        element.current?.close();
      }
    } catch (failure) {
      const changed = conflict && [409, 412].includes(failure.status) && failure.body.code !== "level-too-low";
      const message = changed ? conflict : failure.message;
      setState({ problem: { message } });
      if (changed) {
        onConflict?.();
      }
      if (!element.current) {
        announce(`${title} Failed: ${message}.`);
      }
    }
    refresh();
  }
  return html`
    <${Modal} title=${title} element=${element} onSubmit=${submit}>
      ${children}
      <${CommandLine} line=${line} />
      ${problem && html`<${Failure} problem=${problem} />`}
      <footer>
        <button type="button" onClick=${() => element.current.close()}>Cancel</button>
        <button class=${danger ? "primary danger" : "primary"} disabled=${running || !ready}>${verb}</button>
      </footer>
    <//>`;
}
