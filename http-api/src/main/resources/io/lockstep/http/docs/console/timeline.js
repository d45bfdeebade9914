// Draws the waits and grants of a name, with a lane for each owner, or of a prefix, with a lane for each name.
// The node reduces them to cells.
import { read, url } from "./api.js";
import { clock, count, fullTime, roundedUp, time } from "./format.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, label, visible } from "./names.js";
import { link } from "./route.js";
import { Card, html, Loaded, Note, Partial, Tabs } from "./ui.js";

const PERIODS = ["1m", "15m", "1h", "12h", "24h"];
const LANES_MAX = 40;
const TICKS = 5;
const SECTIONS = 6;
const ZOOM_MILLIS_MIN = 1000;
/** The names of pods differ at their end, so a long name loses its middle. */
const TAIL = 8;
const BARS = { waits: "waited", holds: "held" };
const MARKS = { expired: "expired", forced: "released by force", deadlocks: "ended in a deadlock" };

function Lane({ view, lane, cells, at, zoom }) {
  const name = (lane.name ?? lane.name_b64) && bytesOf(lane, "name");
  const owner = name ? label(name) : lane.owner === undefined ? "others" : visible(lane.owner) || "no name";
  const parts = [[...owner].slice(0, -TAIL), [...owner].slice(-TAIL)].map((part) => html`<span>${part.join("")}</span>`);
  const share = (cell) => `${(100 * cell) / cells}%`;
  const runs = (kinds, draw) => Object.entries(kinds).flatMap(([kind, text]) => lane[kind].map((run) => draw(kind, text, ...run)));
  const bar = (kind, text, from, end) => html`
    <i class=${kind} style=${{ left: share(from), width: share(end - from) }} title="${owner}: ${text} from ${time(at(from / cells))} to ${time(at(end / cells))}" />`;
  const mark = (kind, text, from, end) => html`
    <i class="mark ${kind}" style=${{ left: share(from), width: share(end - from) }} title="${owner}: ${text} at ${time(at(from / cells))}" />`;
  const click = ({ clientX, currentTarget }) => {
    const { left, width } = currentTarget.getBoundingClientRect();
    location.hash = zoom((clientX - left) / width);
  };
  const summary = Object.entries({ ...BARS, ...MARKS }).filter(([kind]) => lane[kind].length > 0).map(([, text]) => text).join(", ");
  return html`
    <div class="owner"><a title=${owner} href=${name && link(view, name)}>${parts}</a> <small>${count(lane.grants, "grant")}</small></div>
    <div class="lane" role="img" aria-label=${summary} onClick=${click}>${runs(BARS, bar)}${runs(MARKS, mark)}</div>`;
}

function Lanes({ view, report, linkTo }) {
  const [start, end] = [report.since_time, report.until_time].map(Date.parse);
  const at = (share) => new Date(start + share * (end - start)).toISOString();
  const half = Math.max(1 / SECTIONS, ZOOM_MILLIS_MIN / (end - start)) / 2;
  const zoom = (share) => linkTo({ since: at(share - half), until: at(Math.min(1, share + half)) });
  const sections = Array.from({ length: SECTIONS }, (_, i) => html`
    <a href=${zoom((i + 0.5) / SECTIONS)} title="Zoom in from ${fullTime(at(i / SECTIONS))}">${clock(new Date(at(i / SECTIONS)))}</a>`);
  return html`
    ${report.lanes.length === 0 ? html`<${Note}>No client has waited or held in this period.<//>` : html`
      <div class="lanes">
        ${report.lanes.map((lane) => html`<${Lane} view=${view} lane=${lane} cells=${report.cells} at=${at} zoom=${zoom} />`)}
        <div class="axis">${sections}</div>
        <p class="signs">
          ${Object.entries({ ...BARS, ...MARKS }).map(([kind, text]) => html`<span><i class="${kind in MARKS ? "mark " : ""}${kind}" />${text}</span>`)}
          <span>Click to zoom in.</span>
        </p>
      </div>`}
    ${!report.complete && html`<${Note}>The history begins at ${time(roundedUp(report.oldest_time))}.<//>`}`;
}

export function Timeline({ kind, route: { view, name, query } }) {
  const { tick, may } = useSession();
  const { since = "1h", until } = query;
  const prefix = name ? undefined : query.prefix;
  const linkTo = (period) => link(view, name, { prefix, sort: query.sort, ...period });
  const live = useLive(
    () => read(url("/v1/lock-reports/timeline", { kind, name, prefix, by_name: name ? undefined : true, since_time: since, until_time: until, limit: LANES_MAX })),
    [kind, name, prefix, since, until], until ?? Math.floor(tick / TICKS));
  const periods = PERIODS.map((period) => [period, linkTo({ since: period }), since === period]);
  return html`
    <${Card} title="Timeline" aside=${html`<${Tabs} name="Period" options=${periods} />`}>
      ${!name && html`<${Partial} may=${may} on=${kind} prefix=${prefix} objects=${view} />`}
      <${Loaded} live=${live}>${(report) => html`<${Lanes} view=${view} report=${report} linkTo=${linkTo} />`}<//>
    <//>`;
}
