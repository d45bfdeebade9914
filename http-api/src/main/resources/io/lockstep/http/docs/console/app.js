// The frame of the console: navigation, sign-in, the header, and the view that the address names.
import { token } from "./api.js";
import { Changes } from "./changes.js";
import { Findings } from "./findings.js";
import { Health } from "./health.js";
import { Ids } from "./ids.js";
import { Jobs } from "./jobs.js";
import { Keys } from "./keys.js";
import { Leases } from "./leases.js";
import { useEffect, useRef, useState } from "./lib/hooks.js";
import { render } from "./lib/preact.js";
import { Session, useLiveSession } from "./live.js";
import { Lock } from "./lock.js";
import { KINDS, Locks } from "./locks.js";
import { visible } from "./names.js";
import { Overview } from "./overview.js";
import { Roles } from "./roles.js";
import { link, useRoute } from "./route.js";
import { Shards } from "./shards.js";
import { SignIn, switchUser } from "./sign-in.js";
import { Tree } from "./tree.js";
import { html, Note } from "./ui.js";
import { Usage } from "./usage.js";
import { Users } from "./users.js";

const NOTICE_MILLIS = 8000;

const LocksOrLock = ({ route }) => html`<${route.name ? Lock : Locks} key=${route.view} route=${route} />`;

/** The views. A user sees one if it may read some objects of a kind in `on`. */
const VIEWS = {
  overview: { title: "Overview", View: Overview },
  keys: { title: "Keys", View: Keys, on: "key" },
  changes: { title: "Changes", View: Changes, on: "key" },
  ...Object.fromEntries(Object.entries(KINDS).map(([view, { title, on }]) => [view, { title, on, View: LocksOrLock }])),
  jobs: { title: "Jobs", View: Jobs, on: ["lock", "once"] },
  shards: { title: "Shards", View: Shards, on: "shard" },
  ids: { title: "Ids", View: Ids, on: ["sequence", "worker"] },
  tree: { title: "ZooKeeper", View: Tree, on: "tree" },
  leases: { title: "Leases", View: Leases },
  usage: { title: "Usage", View: Usage },
  users: { title: "Users", View: Users, on: "user" },
  roles: { title: "Roles", View: Roles, on: "user" },
};

const mayOpen = (view, session) => Boolean(session.auth) && (!view.on || [view.on].flat().some((kind) => session.may.any(kind, "read")));

const viewsOf = (session) => Object.entries(VIEWS).filter(([, view]) => mayOpen(view, session));

/** A phone shows the list in place of the links. */
const Navigation = ({ session, route }) => html`
  <div class="side">
    <a class="brand" href=${link("overview")}><img src="docs/console/icon.svg" alt="" />Lockstep <small>${session.node}</small></a>
    <nav aria-label="Views">
      ${viewsOf(session).map(([name, view]) =>
        html`<a href=${link(name)} aria-current=${name === route.view ? "page" : undefined}>${view.title}</a>`)}
    </nav>
    ${session.auth && html`
      <select aria-label="View" value=${route.view} onChange=${({ target }) => location.assign(link(target.value))}>
        ${viewsOf(session).map(([name, view]) => html`<option value=${name}>${view.title}</option>`)}
      </select>`}
    <div class="account">
      ${session.auth && html`<span id="user">${visible(session.auth.user)}</span>`}
      ${token.get()
        ? html`<button type="button" onClick=${() => switchUser("")}>Sign out</button>`
        : session.auth && html`<a href=${link("sign-in")}>Sign in</a>`}
      <a href="docs/">API</a>
    </div>
  </div>`;

function Content({ session, route }) {
  const view = Object.hasOwn(VIEWS, route.view) && VIEWS[route.view];
  useEffect(() => {
    document.title = `${view ? `${view.title} · ` : ""}Lockstep ${session.node ?? ""}`;
  }, [view, session.node]);
  if (session.problem?.status === 401 || route.view === "sign-in") {
    return html`<${SignIn} problem=${session.problem} />`;
  }
  if (!session.auth) {
    return html`<${Findings} findings=${session.findings ?? []} />`;
  }
  if (!view || !mayOpen(view, session)) {
    return html`<${Note}>${view ? "Your user may not read these objects." : "The console has no such view."}<//>`;
  }
  return html`<${view.View} route=${route} />`;
}

/** The key "/" moves the focus to the filter of the view. */
function focusFilter(event) {
  const filter = document.querySelector("main input[type=search]");
  if (event.key === "/" && filter && !event.target.closest("input, textarea, dialog")) {
    event.preventDefault();
    filter.focus();
  }
}

function App() {
  const route = useRoute();
  const main = useRef();
  const [dialog, openDialog] = useState(null);
  const [notice, announce] = useState("");
  const session = { ...useLiveSession(), openDialog, announce, notice };
  useEffect(() => {
    const timer = setTimeout(() => announce(""), NOTICE_MILLIS);
    return () => clearTimeout(timer);
  }, [notice]);
  useEffect(() => {
    // A link that has vanished with its view would leave the focus at the start of the page.
    if (session.auth && document.activeElement === document.body) {
      main.current.focus({ preventScroll: true });
    }
  }, [route.view, route.name]);
  useEffect(() => {
    scrollTo(0, 0);
  }, [route.view, route.name, route.query.after, route.query.key]);
  return html`
    <${Session.Provider} value=${session}>
      <button type="button" class="skip" onClick=${() => main.current.focus()}>Skip to the content</button>
      <${Navigation} session=${session} route=${route} />
      <div class="page">
        ${session.tick > 0 && session.problem?.status !== 401 && html`<${Health} session=${session} />`}
        <main ref=${main} tabindex="-1"><${Content} session=${session} route=${route} /></main>
      </div>
      ${dialog}
      <p id="notice" role="status">${notice}</p>
    <//>`;
}

addEventListener("keydown", focusFilter);
render(html`<${App} />`, document.getElementById("app"));
