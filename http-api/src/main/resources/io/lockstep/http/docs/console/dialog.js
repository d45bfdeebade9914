// Asks for a confirmation before an action.
import { changeSender, Problem, token } from "./api.js";
import { CommandLine } from "./command.js";
import { useLayoutEffect, useMemo, useRef, useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { tokenIn } from "./sign-in.js";
import { Failure, html, Input, Warning } from "./ui.js";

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

/** The second click of a double click can hit a button that the first one has put in its place. */
function ignoreRepeat(event) {
  if (event.type === "click" ? event.detail > 1 : event.repeat && event.key === "Enter" && event.target.tagName !== "TEXTAREA") {
    event.preventDefault();
    event.stopPropagation();
  }
}

/**
 * A modal dialog. `element` is a reference that gets its element. While `isPrecious` returns true,
 * the dialog has text that the user cannot get back. Escape and the browser's Back then call
 * `onAsk` in place of closing it, and the browser asks before a reload. The functions of the first
 * rendering stay in use, because a listener that is replaced during its event misses it.
 */
export function Modal({ title, element, onSubmit, onInput, isPrecious, onAsk, children }) {
  const { openDialog } = useSession();
  function onEscape(event) {
    if (isPrecious()) {
      event.preventDefault();
      onAsk();
    }
  }
  useLayoutEffect(() => element.current.showModal(), []);
  useLayoutEffect(() => {
    const listeners = Object.entries({
      // A browser does not let the page prevent a second event "cancel". The focus can be outside the dialog.
      keydown: (event) => event.key === "Escape" && onEscape(event),
      hashchange: () => (isPrecious() ? onAsk() : element.current.close()),
      beforeunload: (event) => element.current.open && isPrecious() && event.preventDefault(),
    });
    listeners.forEach(([type, listener]) => addEventListener(type, listener));
    return () => listeners.forEach(([type, listener]) => removeEventListener(type, listener));
  }, []);
  return html`
    <dialog ref=${element} aria-labelledby="dialog-title" onCancel=${onEscape} onClose=${() => openDialog(null)} onKeyDownCapture=${ignoreRepeat}>
      <form onSubmit=${onSubmit} onInput=${onInput}>
        <h2 id="dialog-title">${title}</h2>
        ${children}
      </form>
    </dialog>`;
}

/**
 * The state that a dialog shows, as the `preview` of Confirm. `load` returns only the facts that the
 * dialog names, or null if the object is gone. `actedOn` selects the facts that the action changes or
 * depends on. The others may change, so that the dialog works on a busy cluster.
 */
export function usePreview(load, actedOn = (facts) => facts) {
  const [round, setRound] = useState(0);
  const live = useLive(load, [round], 0);
  const text = (facts) => JSON.stringify(facts && actedOn(facts));
  return { ...live, reload: () => setRound(round + 1), hasChanged: async () => text(await load()) !== text(live.data) };
}

const isConflict = ({ status, body }) => [404, 409, 412].includes(status) && body.code !== "level-too-low";

const CHANGED = "this has changed since you opened the dialog, so nothing was done. Check the new preview";

/**
 * A dialog whose children name the consequence of a change. `run` makes the change with the function
 * that it gets. `done` reports it, as a text or a function of the result; or `next` returns a dialog
 * that shows the result. The change is sent only if `preview` is still true.
 *
 * `conflict` replaces the message of the node if the object has changed meanwhile. It is a text, or
 * an asynchronous function of the problem that returns one.
 */
export function Confirm({ title, verb, danger, line, preview, ready = true, run, done, next, conflict = preview && CHANGED, onConflict = preview?.reload, children }) {
  const { openDialog, announce, refresh } = useSession();
  const element = useRef();
  const send = useMemo(changeSender, []);
  const [{ running, problem, asksToDiscard }, setState] = useState({});
  const [needsToken, setNeedsToken] = useState(false);
  const keep = useRef();
  const hasDraft = useRef(false);
  const enabled = !running && !asksToDiscard && ready && (!preview || Boolean(preview.data));
  async function fail(failure) {
    if (failure.status === 401) {
      const outcome = send.mayHaveChanged ? "An earlier request may have made changes: sign in and look" : "Nothing has changed";
      if (hasDraft.current && element.current) {
        setNeedsToken(true);
        setState({ problem: { message: `you are no longer signed in. ${outcome}. Enter a valid auth token, and confirm again` } });
      } else {
        announce(`You are no longer signed in. ${outcome}.`);
        element.current?.close();
      }
      return;
    }
    const changed = conflict && isConflict(failure);
    const message = !changed ? failure.message : typeof conflict === "function" ? await conflict(failure) : conflict;
    setState({ problem: { message } });
    if (changed) {
      onConflict?.();
    }
    if (!element.current) {
      announce(`${title} Failed: ${message}.`);
    }
  }
  async function submit(event) {
    event.preventDefault();
    if (!enabled) {
      return;
    }
    setState({ running: true });
    try {
      // An attempt without an answer may itself have changed the object.
      if (send.undecided.size === 0 && (await preview?.hasChanged())) {
        throw new Problem(409, { detail: CHANGED });
      }
      const result = await run(send);
      hasDraft.current = false;
      if (next) {
        openDialog(next(result));
      } else {
        announce(typeof done === "function" ? done(result) : done);
        element.current?.close();
      }
    } catch (failure) {
      await fail(failure);
    }
    refresh();
  }
  const ask = (asksToDiscard) => setState((state) => ({ ...state, asksToDiscard }));
  function onInput() {
    hasDraft.current = true;
    if (asksToDiscard) {
      ask(false);
    }
  }
  // A refusal can make the dialog higher than the window.
  useLayoutEffect(() => {
    if (problem || asksToDiscard) {
      element.current.querySelector("footer").scrollIntoView({ block: "nearest" });
    }
    keep.current?.focus();
  }, [problem, asksToDiscard]);
  const close = () => element.current.close();
  return html`
    <${Modal} title=${title} element=${element} onSubmit=${submit} onInput=${onInput} isPrecious=${() => hasDraft.current} onAsk=${() => ask(true)}>
      ${children}
      <${CommandLine} line=${line} />
      ${problem && html`<${Failure} problem=${problem} />`}
      ${needsToken && html`<${Input} title="Auth token" type="password" onChange=${(text) => tokenIn(text) && token.set(tokenIn(text))} />`}
      ${asksToDiscard && html`<${Warning}>Discard what you have entered?<//>`}
      <footer onClickCapture=${ignoreRepeat}>
        ${asksToDiscard && html`<button type="button" ref=${keep} onClick=${() => ask(false)}>Keep editing</button>`}
        <button type="button" onClick=${close}>${asksToDiscard ? "Discard" : "Cancel"}</button>
        <button class=${danger ? "primary danger" : "primary"} disabled=${!enabled}>${verb}</button>
      </footer>
    <//>`;
}
