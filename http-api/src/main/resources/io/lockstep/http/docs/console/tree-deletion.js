// Finds where the deletion of a subtree began. A large one takes several revisions, and ZooKeeper's deleteall one for each batch.
import { get } from "./api.js";
import { fromText } from "./names.js";
import { parentOf, treeUrl } from "./tree-api.js";

/** A longer pause separates two deletions. */
const PAUSE_MILLIS_MAX = 30_000;
const PAGE_MAX = 1000;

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

/** The first revision of the deletion to which the change `deletion` in the history of `subtree` belongs. */
export async function firstRevisionOf(subtree, deletion) {
  const top = await topOf(subtree, deletion);
  let first = deletion;
  // This position is the first change of a revision, so a page leaves out the rest of that revision.
  for (let after = `${first.revision}.0`; after;) {
    const page = await get(treeUrl("changes", top, { subtree: true, order: "newest", after, limit: PAGE_MAX }));
    for (const change of page.changes.filter(({ type }) => type !== "expire")) {
      if (!isDeletionBy(deletion, change) || Date.parse(first.time) - Date.parse(change.time) > PAUSE_MILLIS_MAX) {
        return first.revision;
      }
      first = change;
    }
    after = page.more && `${page.changes.at(-1).revision}.0`;
  }
  return first.revision;
}
