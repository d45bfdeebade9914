// Draws the shards of a group. A colour and a letter stand for the worker, and a pattern for the state.
import { count, duration, number } from "./format.js";
import { useEffect, useMemo, useRef } from "./lib/hooks.js";
import { fromText, visible } from "./names.js";
import { Card, Filter, html, Text } from "./ui.js";

/** A larger group has small cells without text. */
const LABELLED_MAX = 256;

const LEGEND_MAX = 24;

/** Each further hue falls into the largest gap between the earlier ones. */
const GOLDEN_ANGLE = 137.5;

const STATES = { owned: "owned by", moving: "moving from", overdue: "overdue at", reserved: "reserved for", unowned: "unowned" };

const letters = (index) => (index < 26 ? "" : letters(Math.floor(index / 26) - 1)) + String.fromCharCode(65 + (index % 26));

/** Every fifth hue is similar, so those differ in their shade. */
const colour = (index) =>
  index === undefined ? undefined : { "--hue": String((250 + index * GOLDEN_ANGLE) % 360), "--shade": String(Math.floor(index / 5) % 2) };

/** Maps the name of each worker to the index of its colour and letter, which stays while others come and go. */
export function useWorkerIndexes(workers) {
  const last = useRef(new Map());
  return useMemo(() => {
    const taken = new Set(workers.map(({ worker }) => last.current.get(worker)));
    const free = [...workers.keys()].filter((index) => !taken.has(index));
    last.current = new Map(workers.map(({ worker }) => [worker, last.current.get(worker) ?? free.shift()]));
    return last.current;
  }, [workers]);
}

/** The name of a worker with its colour and letter. The link selects its shards, or ends that selection. */
export function WorkerLink({ worker, indexes, selection }) {
  const selected = selection.worker === fromText(worker);
  return html`
    <a class="shard-link" href=${selection.link({ worker: !selected && fromText(worker) })} aria-current=${selected ? "true" : undefined}>
      <span class="shard" style=${colour(indexes.get(worker))}>${letters(indexes.get(worker))}</span><${Text} of=${worker} />
    </a>`;
}

const lastError = ({ last_error: error, failed_worker: worker, failed_ms: age, failing }) =>
  error === undefined ? "" : ` ${failing ? "It is failing. " : ""}${visible(worker)} gave it back ${duration(age)} ago: ${visible(error)}`;

const describe = ({ shard, state, worker }) => `Shard ${shard} is ${STATES[state]}${worker === undefined ? "" : ` ${visible(worker)}`}`;

function details(shard, typed) {
  if (!shard) {
    return typed ? "The group has no shard with this number." : "Select a shard, a worker or a state.";
  }
  return `${describe(shard)}${shard.token === undefined ? "" : `, with token ${shard.token}, held for ${duration(shard.held_ms)}`}.${lastError(shard)}`;
}

function StateLegend({ group, selection }) {
  const byState = Map.groupBy(group.shards, (shard) => shard.state);
  return html`
    <p class="shard-legend states">
      ${Object.keys(STATES).map((state) => html`
        <a class="shard-link" href=${selection.link({ state: state !== selection.state && state })} aria-current=${state === selection.state ? "true" : undefined}>
          <span class="shard ${state}" />${number(byState.get(state)?.length ?? 0)} ${state}
        </a>`)}
    </p>`;
}

function WorkerLegend({ group, indexes, selection }) {
  const others = group.workers.length - LEGEND_MAX;
  return html`
    <p class="shard-legend">
      ${group.workers.slice(0, LEGEND_MAX).map(({ worker }) =>
        html`<${WorkerLink} key=${worker} worker=${worker} indexes=${indexes} selection=${selection} />`)}
      ${others > 0 && html`<small>and ${number(others)} more in the table</small>`}
    </p>`;
}

export function Grid({ group, indexes, selection }) {
  const labelled = group.shards.length <= LABELLED_MAX;
  const typed = selection.shard?.trim();
  const chosen = typed ? group.shards.find(({ shard }) => shard === Number(typed)) : undefined;
  const worker = group.workers.find(({ worker }) => fromText(worker) === selection.worker)?.worker;
  const state = Object.hasOwn(STATES, selection.state) && selection.state;
  const cell = (shard) => {
    const index = indexes.get(shard.worker);
    const faded = (worker && shard.worker !== worker) || (state && shard.state !== state);
    return html`
      <span class="shard ${shard.state}${shard.failing ? " failing" : ""}${faded ? " faded" : ""}${shard === chosen ? " chosen" : ""}" style=${colour(index)}
        title=${describe(shard)} data-shard=${shard.shard}>${labelled && html`${shard.shard}<b>${index === undefined ? "–" : letters(index)}</b>`}</span>`;
  };
  const cells = useMemo(() => group.shards.map(cell), [group, chosen, worker, state]);
  const grid = useRef();
  useEffect(() => {
    if (chosen || worker || state) {
      grid.current.querySelector(chosen ? ".chosen" : ".shard:not(.faded)")?.scrollIntoView({ block: "nearest" });
    }
  }, [chosen?.shard, worker, state]);
  const choose = ({ target }) => location.replace(selection.link({ shard: target.closest("[data-shard]")?.dataset.shard }));
  const finder = html`<${Filter} name="Number of a shard" value=${selection.shard ?? ""} linkTo=${(shard) => selection.link({ shard })} />`;
  return html`
    <${Card} title=${count(group.count, "shard")} aside=${finder}>
      <${StateLegend} group=${group} selection=${selection} />
      <p class="note text" id="shard-details">${details(chosen, typed)}</p>
      <div ref=${grid} class="shard-grid ${labelled ? "" : "dense"}" role="img" tabindex="0" onClick=${choose}
        aria-label="The owners of the shards. Enter the number of a shard for its details.">${cells}</div>
      <${WorkerLegend} group=${group} indexes=${indexes} selection=${selection} />
    <//>`;
}
