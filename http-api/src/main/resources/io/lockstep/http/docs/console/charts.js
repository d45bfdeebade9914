// The charts of the overview. They show what this tab has seen of this node in the last minutes.
import { request } from "./api.js";
import { clock, number, size } from "./format.js";
import { useEffect, useMemo, useRef } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { parseRequests, quantile } from "./metrics.js";
import { Card, html } from "./ui.js";

const SPAN_SECONDS_MIN = 60;
const SPAN_SECONDS_MAX = 600;
const HEIGHT = 120;
const COLORS = ["--accent", "--second"];

/** Room for half of the last time label, which is centred on its tick. */
const RIGHT_PADDING = 28;

/** Room before and after the labels of the vertical axis. */
const LEFT_PADDING = 14;

/** The steps of an axis for sizes, so that each label is a whole number of its unit. */
const SIZE_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);

let samples = [];

async function sample(usedBytes) {
  const { headers, text } = await request("/metrics");
  const totals = parseRequests(text);
  // A proxy may send each request to another node.
  const node = headers.get("Lockstep-Node");
  const seconds = Date.now() / 1000;
  const last = samples.findLast((old) => old.node === node);
  // The counters begin at zero when the node restarts.
  const rates = last && seconds > last.seconds && totals.requests >= last.totals.requests && {
    requests: (totals.requests - last.totals.requests) / (seconds - last.seconds),
    failed: (totals.failed - last.totals.failed) / (seconds - last.seconds),
    median: quantile(0.5, last.totals, totals),
    slow: quantile(0.99, last.totals, totals),
  };
  samples = [...samples.filter((old) => old.seconds > seconds - SPAN_SECONDS_MAX), { node, seconds, totals, usedBytes, ...rates }];
  return samples;
}

const color = (name) => () => getComputedStyle(document.documentElement).getPropertyValue(name);

function timeRange() {
  const last = samples.at(-1)?.seconds ?? Date.now() / 1000;
  return [Math.min(samples[0]?.seconds ?? last, last - SPAN_SECONDS_MIN), last];
}

/** The width of the vertical axis. The font of the canvas is in device pixels. */
function labelWidth({ ctx, axes }, labels, axis) {
  ctx.save();
  ctx.font = axes[axis].font[0];
  const widest = Math.max(0, ...(labels ?? []).map((label) => ctx.measureText(label).width));
  ctx.restore();
  return Math.ceil(widest / devicePixelRatio) + LEFT_PADDING;
}

function options(fields, format) {
  const ofSizes = format === size;
  const axis = { stroke: color("--muted"), font: "11px system-ui", ticks: { show: false } };
  return {
    width: 0,
    height: HEIGHT,
    padding: [8, RIGHT_PADDING, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { range: timeRange },
      y: { range: (_, min, max) => [0, Math.max(max > 0 ? max * 1.15 : 1, ofSizes ? 1024 : 0)] },
    },
    axes: [
      { ...axis, size: 28, gap: 9, space: 80, grid: { show: false }, values: (_, ticks) => ticks.map((tick) => clock(new Date(tick * 1000))) },
      { ...axis, size: labelWidth, space: 28, ...(ofSizes && { incrs: SIZE_STEPS }), grid: { stroke: color("--line"), width: 1 }, values: (_, ticks) => ticks.map(format) },
    ],
    series: [{}, ...fields.map((_, i) => ({
      stroke: color(COLORS[i]),
      fill: i === 0 ? color("--accent-soft") : undefined,
      width: 1.5,
      points: { show: false },
    }))],
  };
}

/** `series` maps each field of a sample to its name. The legend has the latest values. */
function Chart({ title, points, series, format }) {
  const element = useRef();
  const plot = useRef();
  const fields = Object.keys(series);
  useEffect(() => {
    plot.current = new uPlot(options(fields, format), [], element.current);
    const resizes = new ResizeObserver(([{ contentRect }]) => plot.current.setSize({ width: contentRect.width, height: HEIGHT }));
    resizes.observe(element.current);
    return () => {
      resizes.disconnect();
      plot.current.destroy();
    };
  }, []);
  useEffect(() => {
    plot.current.setData(["seconds", ...fields].map((field) => points.map((point) => point[field] ?? null)));
  }, [points]);
  const { problem } = useSession();
  const latest = (field) => (problem ? null : (points.at(-1)?.[field] ?? null));
  return html`
    <${Card} title=${title}>
      <p class="legend">
        ${fields.map((field, i) =>
          html`<span class="series-${i}"><b>${latest(field) === null ? "–" : format(latest(field))}</b> ${series[field]}</span>`)}
      </p>
      <div class="chart" ref=${element} aria-hidden="true" />
    <//>`;
}

const rounded = (value) => number(Number(value.toPrecision(value < 100 ? 2 : 3)));

const latency = (millis) => (millis < 1000 ? `${rounded(millis)} ms` : `${rounded(millis / 1000)} s`);

export function Charts() {
  const { cluster, node } = useSession();
  const { used_bytes: used, quota_bytes: quota } = cluster.state;
  const all = useLive(() => sample(used), []).data ?? samples;
  const points = useMemo(() => all.filter((point) => point.node === node), [all, node]);
  return html`
    <div class="columns charts">
      <${Chart} title="Requests at ${node}" points=${points} series=${{ requests: "in all", failed: "failed" }}
        format=${(value) => `${rounded(value)}/s`} />
      <${Chart} title="Latency at ${node}" points=${points} series=${{ median: "median", slow: "p99" }}
        format=${latency} />
      <${Chart} title="Quota" points=${points} series=${{ usedBytes: quota > 0 ? `of ${size(quota)} used` : "used" }} format=${size} />
    </div>`;
}
