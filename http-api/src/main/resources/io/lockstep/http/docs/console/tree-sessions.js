// Shows the sessions of ZooKeeper's clients and the holder of a lock, and removes a session.
import { get, getIfExists, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { Action, Confirm, usePreview } from "./dialog.js";
import { count, duration, number, time } from "./format.js";
import { useLive, useSession } from "./live.js";
import { visible } from "./names.js";
import { NodeName, ROWS_MAX, sessionLink, treeUrl } from "./tree-api.js";
import { Badge, Card, Facts, html, Loaded, Note, Pages, Table, textIfAny } from "./ui.js";

const PREVIEW_MAX = 20;

const readSession = (id, query) => getIfExists(treeUrl("sessions", id, query));

export function SessionName({ id }) {
  return useSession().may.any("lease", "read") ? html`<a href=${sessionLink(id)}><code>${id}</code></a>` : html`<code>${id}</code>`;
}

function RemoveSession({ id }) {
  const preview = usePreview(async () => {
    const session = await readSession(id, { limit: PREVIEW_MAX });
    return session && { ...session, expires_in_ms: undefined, revision: undefined };
  });
  return html`
    <${Confirm} title="Remove session ${id}?" verb="Remove session" danger preview=${preview} line=${command("tree remove-session", [id])}
      run=${(send) => send("DELETE", treeUrl("sessions", id))}
      done=${(result) => `Removed session ${id}. It ends in ${duration(result.expires_in_ms)}.`}>
      <${Loaded} live=${preview}>${(session) => !session ? html`<p>The session has ended.</p>` : html`
        <p>The client at <b>${visible(session.address)}</b> can no longer renew the session, reconnect or write.</p>
        <p>
          The session ends within ${duration(session.timeout_ms)}, with <b>${count(session.ephemeral_count, "ephemeral znode")}</b>.
          ${" "}The client may rely on its znodes until then.
        </p>
        <ol class="preview" tabindex="0" aria-label="Znodes of the session">
          ${session.ephemerals.map((node) => html`<li class="event"><span class="name">${visible(node.path)}</span></li>`)}
        </ol>
        ${session.more && html`<${Note}>The first ${PREVIEW_MAX} nodes.<//>`}`}
      <//>
    <//>`;
}

function Removal({ session: { id, removed } }) {
  return useSession().may.any("lease", "admin") && !removed &&
    html`<${Action} danger name="Remove session ${id}" dialog=${() => html`<${RemoveSession} id=${id} />`}>Remove session<//>`;
}

/** The facts about a session, each as a function of the session. */
const FACTS = {
  Session: ({ id }) => html`<${SessionName} id=${id} />`,
  Address: (session) => textIfAny(session.address),
  Member: (session) => session.member,
  Transport: (session) => session.transport,
  User: (session) => textIfAny(session.user),
  Timeout: (session) => duration(session.timeout_ms),
  "Ephemeral znodes": (session) => number(session.ephemeral_count),
  State: (session) => session.removed && html`<${Badge} tone="warn">removed, ends in ${duration(session.expires_in_ms)}<//>`,
};

/** `more` has facts that come before those of the session. */
export const SessionCard = ({ title, session, more }) => html`
  <${Card} title=${title} aside=${html`<${Removal} session=${session} />`}>
    <${Facts} of=${{ ...more, ...Object.fromEntries(Object.entries(FACTS).map(([name, of]) => [name, of(session)])) }} />
  <//>`;

const NODE_COLUMNS = { Znode: (node) => html`<${NodeName} of=${node} />`, Created: (node) => time(node.ctime) };

const OwnNodes = ({ session, after }) => html`
  <${Card} title="Znodes of the session">
    <${Table} rows=${session.ephemerals} id=${(node) => node.path} columns=${NODE_COLUMNS}
      empty=${session.ephemeral_count > 0 ? "Your user may not read its znodes." : "The session has no ephemeral znodes."} />
    <${Pages} first=${after && sessionLink(session.id)} next=${session.next && sessionLink(session.id, { after: session.next })} />
  <//>`;

function OneSession({ id, after }) {
  const live = useLive(() => readSession(id, { after, limit: ROWS_MAX }), [id, after]);
  return html`
    <${Loaded} live=${live}>${(session) => session
      ? html`<${SessionCard} title="Session" session=${session} /><${OwnNodes} session=${session} after=${after} />`
      : html`<section class="card"><${Note}>This session has ended, or has never existed.<//></section>`}
    <//>
    <${CommandLine} line=${command("tree sessions", [id])} />`;
}

function AllSessions({ after }) {
  const mayRemove = useSession().may.any("lease", "admin");
  const live = useLive(() => get(url("/v1/tree/sessions", { after, limit: ROWS_MAX })), [after]);
  const columns = { ...FACTS, "": (session) => mayRemove && !session.removed && html`<${Removal} session=${session} />` };
  return html`
    <${Loaded} live=${live}>${(page) => html`
      <${Card} title="Sessions" aside=${number(page.count)}>
        <${Table} rows=${page.sessions} id=${(session) => session.id} columns=${columns} empty="No client of ZooKeeper has a session." />
        <${Pages} first=${after && sessionLink()} next=${page.next && sessionLink(undefined, { after: page.next })} />
      <//>`}
    <//>
    <${CommandLine} line=${command("tree sessions")} />`;
}

export const Sessions = ({ query: { session, after } }) =>
  session ? html`<${OneSession} id=${session} after=${after} />` : html`<${AllSessions} after=${after} />`;

async function readLock(path) {
  const lock = await getIfExists(treeUrl("holders", path, { limit: ROWS_MAX }));
  const [holder, ...waiters] = lock?.holders ?? [];
  return { holder, waiters, waiting: lock?.count - 1, session: holder && (await readSession(holder.session.id, { limit: PREVIEW_MAX })) };
}

const WAITER_COLUMNS = {
  ...NODE_COLUMNS,
  ...Object.fromEntries(["Session", "Address", "User", "State"].map((name) => [name, (node) => FACTS[name](node.session)])),
};

export function Holders({ path }) {
  const live = useLive(() => readLock(path), [path]);
  return html`
    <${Loaded} live=${live}>${({ holder, waiters, waiting, session }) => !holder ? html`
      <section class="card"><${Note}>Nobody holds a lock here: the znode is not ephemeral, and has no ephemeral child.<//></section>` : html`
      <${SessionCard} title="Holder" session=${holder.session} more=${{ Znode: NODE_COLUMNS.Znode(holder), Created: time(holder.ctime) }} />
      ${session && html`<${OwnNodes} session=${session} />`}
      <${Card} title="Waiters" aside=${number(waiting)}>
        <${Table} rows=${waiters} id=${(node) => node.path} columns=${WAITER_COLUMNS} empty="Nobody waits." />
        ${waiting > 0 && html`<${Note}>The oldest is first. In a read lock or a semaphore, the first waiters can be holders too.<//>`}
      <//>`}
    <//>
    <${CommandLine} line=${command("tree holder", [path])} />`;
}
