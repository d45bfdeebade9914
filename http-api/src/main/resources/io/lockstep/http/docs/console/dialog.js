// Asks for a confirmation before an action.
import { CommandLine } from "./command.js";
import { useLayoutEffect, useRef, useState } from "./lib/hooks.js";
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

/**
 * A modal dialog. Its children name the consequence; `run` makes the change; `done` reports it.
 * `conflict` replaces the message of the node if the object has changed in the meantime.
 */
export function Confirm({ title, verb, danger, line, ready = true, run, done, conflict, onConflict, children }) {
  const { openDialog, announce, refresh } = useSession();
  const element = useRef();
  const [{ running, problem }, setState] = useState({});
  useLayoutEffect(() => element.current.showModal(), []);
  async function submit(event) {
    event.preventDefault();
    if (running || !ready) {
      return;
    }
    setState({ running: true });
    try {
      await run();
      announce(done);
      element.current?.close();
    } catch (failure) {
      const changed = conflict && [409, 412].includes(failure.status);
      const unknown = failure.body?.outcome === "unknown" ? ". The change may have been applied: look before you repeat it" : "";
      const message = changed ? conflict : failure.message + unknown;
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
    <dialog ref=${element} aria-labelledby="dialog-title" onClose=${() => openDialog(null)}>
      <form onSubmit=${submit}>
        <h2 id="dialog-title">${title}</h2>
        ${children}
        <${CommandLine} line=${line} />
        ${problem && html`<${Failure} problem=${problem} />`}
        <footer>
          <button type="button" onClick=${() => element.current.close()}>Cancel</button>
          <button class=${danger ? "primary danger" : "primary"} disabled=${running || !ready}>${verb}</button>
        </footer>
      </form>
    </dialog>`;
}
