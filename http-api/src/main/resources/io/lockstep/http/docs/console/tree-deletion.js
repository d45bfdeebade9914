// Finds the extent of the deletion of a subtree. A large one takes several revisions, and ZooKeeper's deleteall one for each batch.
import { get } from "./api.js";
import { fromText } from "./names.js";
import { below, parentOf, treeUrl } from "./tree-api.js";

/** A longer pause separates two deletions. */
const PAUSE_MILLIS_MAX = 30_000;
const PAGE_MAX = 1000;

/** A revision that deletes this many nodes, but not their common parent, is a step of a larger deletion. */
const STEP_NODES_MIN = 100;

const isWithin = (path, top) => path === top || path.startsWith(below(top));

const commonParent = (one, other) => (isWithin(other, one) ? one : commonParent(parentOf(one), other));

const isDeletionBy = (writer, change) => change?.type === "delete" && change.author === writer.author && change.session === writer.session;

/** The highest node within `subtree` that the same client has deleted with or after the node of `deletion`. */
async function topOf(subtree, deletion) {
  let top = fromText(deletion.path);
  while (top !== subtree) {
    const { changes } = await get(treeUrl("changes", parentOf(top), { since: deletion.revision - 1, limit: 1 }));
    if (!isDeletionBy(deletion, changes[0])) {
      break;
    }
    top = parentOf(top);
  }
  return top;
}

/** The changes of `subtree` that the query selects, until a pause in the deletions of `writer`. */
async function* deletionsBy(writer, subtree, query) {
  let last = Date.parse(writer.time);
  let page;
  do {
    page = await get(treeUrl("changes", subtree, { subtree: true, limit: PAGE_MAX, ...query, ...(page && { after: page.next }) }));
    for (const change of page.changes.filter(({ type }) => type !== "expire")) {
      const isOwn = change.author === writer.author && change.session === writer.session;
      if (Math.abs(Date.parse(change.time) - last) > PAUSE_MILLIS_MAX || (isOwn && change.type === "create" && change.revision !== writer.revision)) {
        return;
      }
      if (isDeletionBy(writer, change)) {
        last = Date.parse(change.time);
        yield change;
      }
    }
  } while (page.more);
}

/** Sums up the deletions of each revision: their common parent `top`, and whether a further step must follow. */
async function revisionsOf(deletions) {
  const revisions = new Map();
  for await (const { revision, path } of deletions) {
    const node = fromText(path);
    const known = revisions.get(revision) ?? { top: node, nodes: 0 };
    const top = commonParent(known.top, node);
    const nodes = known.nodes + 1;
    const isWhole = top === node || (top === known.top && known.isWhole);
    revisions.set(revision, { revision, top, nodes, isWhole, isStep: !isWhole && nodes >= STEP_NODES_MIN });
  }
  return [...revisions.values()];
}

/**
 * The deletion to which the change `deletion` in the history of `subtree` belongs: its `first`
 * revision, and the smallest subtree `top` that has its znodes. It may have stopped halfway.
 */
export async function extentOf(subtree, deletion) {
  const [own, ...earlier] = await revisionsOf(deletionsBy(deletion, subtree, { order: "newest", after: `${deletion.revision + 1}.0` }));
  let top = commonParent(own.top, await topOf(subtree, deletion));
  let previous = own;
  for (const later of own.isStep ? await revisionsOf(deletionsBy(deletion, subtree, { since: deletion.revision })) : []) {
    if (previous.isStep) {
      top = commonParent(top, later.top);
      previous = later;
    }
  }
  let first = own.revision;
  for (const step of earlier) {
    if (step.isStep || isWithin(step.top, top)) {
      top = commonParent(top, step.top);
      first = step.revision;
    }
  }
  return { first, top };
}
