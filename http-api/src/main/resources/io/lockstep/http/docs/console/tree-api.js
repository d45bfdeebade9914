// The addresses, permissions and fields that the views of ZooKeeper's tree share. Paths are bytes.
import { digest, nameUrl } from "./api.js";
import { command } from "./command.js";
import { count } from "./format.js";
import { bytesOf, fromText } from "./names.js";
import { link } from "./route.js";
import { html, Name, Note } from "./ui.js";

export const ROWS_MAX = 100;

export const treeUrl = (route, path, query) => nameUrl(`/v1/tree/${route}`, path, query);

export const nodeLink = (path, query) => link("tree", path.slice(1), query);

export const sessionLink = (session, query) => link("tree", "", { tab: "sessions", session, ...query });

export const parentOf = (path) => path.slice(0, path.lastIndexOf("/")) || "/";

/** The prefix of all paths below a node. */
export const below = (path) => (path === "/" ? path : `${path}/`);

export const mayUseSubtree = (may, verb, path) => may.prefix("tree", verb, below(path));

export const mayReadNode = (may, path) => may.name("tree", "read", path) || mayUseSubtree(may, "read", path);

/** As command, for one that obeys ACLs. */
export const treeCommand = (name, path, options) =>
  command(`tree ${name}`, [path], { ...options, "zookeeper-digest-file": Boolean(digest.get()) && "FILE" });

/** The data in an object; undefined if it has none, or if it is empty. */
export const dataOf = (json) => (json && json.data !== null && bytesOf(json, "data")) || undefined;

/** An ACL as ZooKeeper's shell reads it, such as world:anyone:cdrwa. */
export const aclText = (acl) => acl?.map(({ scheme, id, rights }) =>
  `${scheme}:${id}:${[..."cdrwa"].filter((letter) => rights.some((right) => right[0] === letter)).join("")}`).join(", ");

/** A link to the node in the field `path` of an object. */
export const NodeName = ({ of }) => html`<${Name} name=${fromText(of.path)} href=${nodeLink(fromText(of.path))} />`;

export const Hidden = ({ page, noun }) =>
  page.hidden > 0 && html`<${Note}>ACLs hide ${count(page.hidden, noun)}. Digest credentials may show more.<//>`;
