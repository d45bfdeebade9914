// The timeline of the changes of keys, newest first.
import { keyUrl, read } from "./api.js";
import { command, CommandLine } from "./command.js";
import { Action } from "./dialog.js";
import { Diff } from "./diff.js";
import { count, fullTime, roundedUp, time } from "./format.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, commonFolder, visible } from "./names.js";
import { whyEmpty } from "./permissions.js";
import { Revert, Undo } from "./revert.js";
import { keyLink, link } from "./route.js";
import { Badge, Card, Filter, html, Loaded, Name, Note, Pages, Tabs } from "./ui.js";

const ROWS_MAX = 50;

/** To count, the node searches the whole period. So the page asks less often than for the list. */
const TOTAL_TICKS = 5;

const PERIODS = { "15m": "15 min", "1h": "1 hour", "24h": "24 hours", all: "All" };

/** Reads up to `limit` changes. `next` is absent if there are no older ones. */
export async function readChanges(key, query, limit) {
  const page = await read(keyUrl("/v1/changes/", key, { ...query, order: "newest", limit }));
  const changes = page.changes.map((change) => ({
    ...change,
    key: bytesOf(change, "key"),
    value: bytesOf(change, "value"),
    previous: change.previous && { ...change.previous, value: bytesOf(change.previous, "value") },
  }));
  return { ...page, changes };
}

export const historyStart = (page) =>
  `The history begins at revision ${page.oldest_revision}${page.oldest_time ? ` of ${fullTime(roundedUp(page.oldest_time))}` : ""}.`;

export function What({ change }) {
  const kinds = { put: change.version === 1 ? ["good", "created"] : ["accent", "changed"], delete: ["bad", "deleted"], expire: ["warn", "expired"] };
  const [tone, text] = kinds[change.type];
  return html`<${Badge} tone=${tone}>${text}<//>`;
}

const authorOf = (change) => (change.time ? visible(change.author ?? "the cluster") : "author not recorded");

export const Author = ({ change }) => html`
  <span class="author"><b>${authorOf(change)}</b> <small>${change.time && `${time(change.time)} · `}revision ${change.revision}</small></span>`;

const mayRevert = (may, prefix) => may.prefix("key", "read", prefix) && may.prefix("key", "write", prefix);

function Timeline({ changes, prefix }) {
  const { may } = useSession();
  const revisions = [...Map.groupBy(changes, (change) => change.revision)];
  const mayUndo = ({ key }) => may.name("key", "write", key);
  return html`
    <ol class="timeline">
      ${revisions.map(([revision, changes]) => html`
        <li key=${revision}>
          <div class="event">
            <${Author} change=${changes[0]} />
            <span class="actions">
              ${changes.every(mayUndo) && changes.some((change) => change.type !== "expire") && html`
                <${Action} name="Undo revision ${revision}" dialog=${() => html`<${Undo} revision=${revision} prefix=${prefix} />`}>Undo<//>`}
              ${revision > 1 && prefix && mayRevert(may, prefix) && html`
                <${Action} name="Revert folder to before revision ${revision}"
                  dialog=${() => html`<${Revert} prefix=${prefix} to=${String(revision - 1)} />`}>Revert folder to before<//>`}
            </span>
          </div>
          ${changes.map((change) => html`
            <div class="event" key=${change.key}><${What} change=${change} /><${Name} name=${change.key} href=${keyLink(change.key)} /></div>
            <${Diff} before=${change.previous?.value} after=${change.value} />`)}
        </li>`)}
    </ol>`;
}

const NoChanges = ({ prefix }) => html`<${Note}>${whyEmpty(useSession().may, "key", prefix, "keys", "No keys have changed.")}<//>`;

const Brief = ({ changes }) => html`
  <ol class="brief">
    ${changes.map((change) => html`
      <li class="event" key="${change.revision} ${change.key}">
        <${What} change=${change} /><${Name} name=${change.key} href=${keyLink(change.key)} />
        <small>${authorOf(change)}${change.time && `, ${time(change.time)}`}</small>
      </li>`)}
  </ol>`;

export function LatestChanges({ prefix, limit, withValues }) {
  const live = useLive(() => readChanges(prefix, { prefix: true }, limit), [prefix], useSession().revision);
  return html`
    <${Card} title="Latest changes" aside=${html`<a href=${link("changes", prefix, { since: "all" })}>All changes</a>`}>
      <${Loaded} live=${live}>${(page) =>
        page.changes.length ? html`<${withValues ? Timeline : Brief} changes=${page.changes} prefix=${prefix} />` : html`<${NoChanges} prefix=${prefix} />`}
      <//>
    <//>`;
}

function Total({ prefix, period }) {
  const version = Math.floor(useSession().tick / TOTAL_TICKS);
  const { data } = useLive(() => readChanges(prefix, { prefix: true, since_time: period, total: true }, 1), [prefix, period], version);
  return data && count(data.total, "change");
}

export function Changes({ route: { name: prefix, query } }) {
  const { may, revision, hasLeader } = useSession();
  const since = Object.hasOwn(PERIODS, query.since) ? query.since : "15m";
  const period = since === "all" ? undefined : since;
  // Changes also leave the period as time passes.
  const version = `${revision} ${new Date().getMinutes()}`;
  const live = useLive(
    () => readChanges(prefix, { prefix: true, since_time: period, after: query.after }, ROWS_MAX),
    [prefix, since, query.after],
    version,
  );
  const periods = Object.entries(PERIODS).map(([value, text]) => [text, link("changes", prefix, { since: value }), value === since]);
  const changes = live.data?.changes ?? [];
  const scope = prefix || (changes.length > 0 && !live.data.next && !query.after ? commonFolder(changes.map((change) => change.key)) : "");
  return html`
    <div class="title">
      <h1>Changes</h1>
      <small id="total">${query.after || live.data?.next ? html`<${Total} prefix=${prefix} period=${period} />` : live.data && count(changes.length, "change")}</small>
      <${Filter} name="Keys that start with" value=${prefix} linkTo=${(prefix) => link("changes", prefix, { since })} />
      <${Tabs} name="Period" options=${periods} />
      ${period && changes.length > 0 && mayRevert(may, scope) &&
        html`<${Action} dialog=${() => html`<${Revert} prefix=${scope} to=${period} />`}>Undo the last ${PERIODS[since]}<//>`}
    </div>
    <section class="card">
      <${Loaded} live=${live}>${(page) => html`
        ${changes.length ? html`<${Timeline} changes=${changes} prefix=${prefix} />` : html`<${NoChanges} prefix=${prefix} />`}
        <${Note}>${historyStart(page)}<//>
        <${Pages} first=${query.after && link("changes", prefix, { since })} next=${page.next && link("changes", prefix, { since, after: page.next })} />`}
      <//>
    </section>
    <${CommandLine} line=${command("changes", [], { prefix, since: period, stale: !hasLeader })} />`;
}
