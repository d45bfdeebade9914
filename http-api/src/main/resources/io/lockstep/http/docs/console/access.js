// The parts that the views of users and roles share.
import { getIfExists, nameUrl, Problem } from "./api.js";
import { useSession } from "./live.js";
import { fromText } from "./names.js";
import { link } from "./route.js";
import { html, Note, Text } from "./ui.js";

/** The built-in role, which may do everything. */
export const ROOT_ROLE = "root";

export const userUrl = (name, query) => nameUrl("/v1/users", fromText(name), query);

export const roleUrl = (name) => nameUrl("/v1/roles", fromText(name));

export const userLink = (name) => link("users", fromText(name));

export const useMayManage = () => useSession().may.any("user", "admin");

/**
 * Throws unless `field` of a user or role is still `seen`, which is undefined for a new one. These
 * routes have no conditions, so a change between this read and the write stays unnoticed.
 */
export async function requireUnchanged(target, field, seen, valueOf = (object) => object[field]) {
  const present = (await getIfExists(target)) ?? undefined;
  if (JSON.stringify(present && valueOf(present)) !== JSON.stringify(seen)) {
    const detail = seen ? `the ${field} have changed since you opened this dialog` : "this name exists already";
    throw new Problem(409, { detail: `${detail}, so nothing was saved` });
  }
  return present;
}

export const Names = ({ of }) => of.map((name, i) => html`${i > 0 && ", "}<${Text} of=${name} />`);

export function ModeNote() {
  const { mode } = useSession().auth;
  if (mode === "trust-loopback") {
    return html`<${Note}>The mode is <b>${mode}</b>: roles limit every client, except one without credentials at a loopback port without TLS.<//>`;
  }
  return mode !== "enforce" && html`
    <${Note}>The mode is <b>${mode}</b>, so permissions protect only users and roles. <code>lockstep auth mode enforce</code> enforces all.<//>`;
}
