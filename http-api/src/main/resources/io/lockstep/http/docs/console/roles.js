// Lists, creates, changes and deletes roles.
import { ModeNote, Names, requireUnchanged, roleUrl, ROOT_ROLE, useMayManage } from "./access.js";
import { get, getIfExists, read, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { Action, Confirm, usePreview } from "./dialog.js";
import { count, number } from "./format.js";
import { useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { bytesOf, fromText, label, toBase64Url, toText, visible } from "./names.js";
import { link } from "./route.js";
import { Choices, Filter, html, Input, Loaded, Name, Note, Table, Text, Warning } from "./ui.js";

const ROWS_MAX = 100;
const NAMES_MAX = 20;

const NAMED_KINDS = ["key", "lock", "semaphore", "election", "sequence", "worker", "fence", "latch", "once", "shard", "tree"];
const UNNAMED_KINDS = ["lease", "cluster", "backup", "user"];
const KINDS = [...NAMED_KINDS, ...UNNAMED_KINDS];
const VERBS = ["read", "write", "admin"];

/** The fields with which a permission can limit the names. "all" stands for none of them. */
const SCOPES = { prefix: "that start with", name: "equal to", from: "from", all: "all" };

let lastId = 0;

/** The fields of a newer release. An edit sends them back. */
const unknownOf = (json, known) => Object.fromEntries(Object.entries(json).filter(([field]) => !known.test(field)));

const union = (...lists) => [...new Set(lists.flat())];

/**
 * A permission as the dialog holds it. `bound` is the value of the field `scope`, in bytes. As on the command line,
 * a star at the end of a prefix is not part of it. So a prefix that does end with a star gets a second one.
 */
function fromJson(json) {
  const scope = Object.keys(SCOPES).find((field) => bytesOf(json, field) !== undefined) ?? "all";
  const unknown = unknownOf(json, /^(on|may|(name|prefix|from|to)(_b64)?)$/);
  const stored = bytesOf(json, scope) ?? "";
  const bound = scope === "prefix" && stored.endsWith("*") ? `${stored}*` : stored;
  return { id: ++lastId, unknown, on: json.on, may: json.may, scope, bound, to: bytesOf(json, "to") ?? "" };
}

const allOf = ({ permissions, tree_permissions = [] }) => [...permissions, ...tree_permissions];

/** The tree has no ranges. */
const scopesOf = (on) => Object.entries(SCOPES).filter(([scope]) => on !== "tree" || scope !== "from");

const newPermission = () => fromJson({ on: "key", may: ["read"], prefix: "" });

/** `starred` means that the user has typed a name with a star at its end, which makes it a prefix. */
const scopeOf = ({ on, scope, starred }) => (UNNAMED_KINDS.includes(on) ? "all" : starred || (on === "tree" && scope === "from") ? "prefix" : scope);

/** The permission that the fields mean. */
function meaningOf(permission) {
  const scope = scopeOf(permission);
  if (scope !== "prefix") {
    return { ...permission, scope };
  }
  return { ...permission, scope: permission.bound === "*" ? "all" : scope, bound: permission.bound.replace(/\*$/, "") };
}

function toJson(permission) {
  const { on, may, scope, bound, to } = meaningOf(permission);
  return { ...permission.unknown, on, may, ...(scope !== "all" && { [`${scope}_b64`]: toBase64Url(bound) }), ...(scope === "from" && to && { to_b64: toBase64Url(to) }) };
}

/** An empty prefix or range would cover all names without saying so. */
const isComplete = (permission) =>
  permission.may.length > 0 && (scopeOf(permission) === "all" || permission.bound !== "" || (scopeOf(permission) === "from" && permission.to !== ""));

/** The value of --allow; null if that option cannot express the permission. */
function toOption(permission) {
  const { on, may, scope, bound } = meaningOf(permission);
  const names = { all: "", prefix: bound ? `:${bound}*` : null, name: bound.endsWith("*") ? null : `:${bound}`, from: null }[scope];
  return names === null ? null : `${on}:${may.join(",")}${names}`;
}

function Described({ permission: { on, may, scope, bound, to } }) {
  const names = scope === "all"
    ? NAMED_KINDS.includes(on) && html`<small>all names</small>`
    : html`<small>${scope}</small> <${Name} name=${bound} /> ${to && html`<small>to before</small> <${Name} name=${to} />`}`;
  return html`<li><b>${on}</b> ${may.join(", ")} ${names}</li>`;
}

const Permissions = ({ of }) => html`<ul>${of.map((json) => html`<${Described} permission=${meaningOf(fromJson(json))} />`)}</ul>`;

/** The API does not list the users of one role, so this reads the pages of all users. */
async function readAllUsers() {
  const users = [];
  let page;
  do {
    page = await get(url("/v1/users", { after: page && fromText(page.next) }));
    users.push(...page.users);
  } while (page.more);
  return users;
}

const usersWith = (role, users) => users.filter(({ roles }) => roles.includes(role)).map(({ user }) => user);

/** Names the users of a role, after the words `effect`. */
const Affected = ({ users, effect }) => users.length === 0 ? html`<p>No user has this role.</p>` : html`
  <p>
    ${effect} ${count(users.length, "user")}: <${Names} of=${users.slice(0, NAMES_MAX)} />
    ${users.length > NAMES_MAX && ` and ${count(users.length - NAMES_MAX, "other")}`}.
  </p>`;

const Select = ({ title, options, value, onChange }) => html`
  <label>${title}
    <select value=${value} onChange=${({ target }) => onChange(target.value)}>
      ${options.map(([option, text]) => html`<option value=${option}>${text}</option>`)}
    </select>
  </label>`;

function PermissionFields({ permission, onChange, onRemove }) {
  const set = (field) => (value) => onChange({ ...permission, [field]: value });
  const setScope = (scope) => onChange({ ...permission, scope, starred: false });
  const setBound = (bound) => onChange({ ...permission, bound, starred: permission.scope === "name" && bound.endsWith("*") });
  const bytes = (title, field, onBytes) => html`
    <${Input} title=${title} name=${field} value=${toText(permission[field]) ?? label(permission[field])} onChange=${(text) => onBytes(fromText(text))} />`;
  const scope = scopeOf(permission);
  return html`
    <li>
      <${Select} title="Kind" options=${union(KINDS, permission.on).map((kind) => [kind, kind])} value=${permission.on} onChange=${set("on")} />
      <${Choices} title="May" options=${union(VERBS, permission.may)} chosen=${permission.may} onChange=${set("may")} />
      ${NAMED_KINDS.includes(permission.on) && html`<${Select} title="Names" options=${scopesOf(permission.on)} value=${scope} onChange=${setScope} />`}
      ${scope !== "all" && bytes({ prefix: "Prefix", name: "Name", from: "First name" }[scope], "bound", setBound)}
      ${scope === "from" && bytes("To before", "to", set("to"))}
      <button type="button" onClick=${onRemove}>Remove</button>
    </li>`;
}

/** Replaces the permissions of `role`, or creates a role. */
function EditRole({ role }) {
  const [typed, setName] = useState("");
  const [permissions, setPermissions] = useState(() => (role ? allOf(role).map(fromJson) : [newPermission()]));
  const name = role?.role ?? typed.trim();
  // Users can have the name of a role before it exists.
  const preview = usePreview(async () => (await readAllUsers())
    .map(({ user, roles, unknown_roles: unknown = [] }) => ({ user, roles: role ? roles.filter((each) => each === name) : unknown }))
    .filter(({ roles }) => roles.length > 0), (users) => usersWith(name, users));
  // After a conflict, the dialog saves on top of the other permissions.
  const [rival, setRival] = useState();
  const overwrites = rival?.name === name;
  const seen = overwrites ? rival.permissions : role && allOf(role);
  async function conflict({ message }) {
    const present = await getIfExists(roleUrl(name)).catch(() => undefined);
    if (present !== undefined && JSON.stringify(present ? allOf(present) : undefined) !== JSON.stringify(seen)) {
      setRival({ name, permissions: present ? allOf(present) : undefined });
    }
    return message;
  }
  const allow = permissions.map(toOption);
  const replace = (old, ...next) => setPermissions(permissions.flatMap((each) => (each === old ? next : [each])));
  async function run(send) {
    const present = await requireUnchanged(roleUrl(name), "permissions", seen, allOf);
    await send("PUT", roleUrl(name), { ...unknownOf(present ?? {}, /^(role|(tree_)?permissions)$/), permissions: permissions.map(toJson) });
  }
  return html`
    <${Confirm} title=${role ? `Edit ${visible(name)}` : "New role"} verb=${overwrites && seen ? "Overwrite" : "Save"} danger=${overwrites && Boolean(seen)} ready=${name !== "" && permissions.every(isComplete)} run=${run}
      preview=${preview} conflict=${conflict}
      done="Saved ${visible(name)}." line=${allow.length > 0 && !allow.includes(null) && command("role put", [fromText(name || "ROLE")], { allow })}>
      ${!role && html`<${Input} title="Name" required value=${typed} onChange=${setName} />`}
      ${overwrites && (seen
        ? html`<p>The role now has ${count(seen.length, "permission")}. Yours replace them.</p><${Permissions} of=${seen} />`
        : html`<p>Somebody has deleted the role. Save creates it again.</p>`)}
      <ol class="permissions">
        ${permissions.map((each) => html`
          <${PermissionFields} key=${each.id} permission=${each} onChange=${(next) => replace(each, next)} onRemove=${() => replace(each)} />`)}
      </ol>
      <p><button type="button" onClick=${() => setPermissions([...permissions, newPermission()])}>Add a permission</button></p>
      ${permissions.some(({ on, may }) => on === "user" && may.includes("admin")) &&
        html`<${Warning}>With admin on user, a user can give itself any role.<//>`}
      ${permissions.some(({ on }) => on === "tree") &&
        html`<p>In the tree, the prefix <code>/app/</code> covers the node <code>/app</code> and all below it.</p>`}
      <p>End a prefix with a slash: <code>billing</code> also matches <code>billing-eu/</code>.</p>
      <${Loaded} live=${preview}>${(users) => html`<${Affected} users=${usersWith(name, users)} effect="The permissions apply at once to" />`}<//>
    <//>`;
}

function DeleteRole({ name }) {
  const { auth } = useSession();
  const preview = usePreview(async () => {
    const present = await getIfExists(roleUrl(name));
    return present && { permissions: allOf(present), users: usersWith(name, await readAllUsers()) };
  });
  return html`
    <${Confirm} title="Delete ${visible(name)}?" verb="Delete" danger preview=${preview} done="Deleted ${visible(name)}."
      line=${command("role delete", [fromText(name)])} run=${(send) => send("DELETE", roleUrl(name))}>
      <${Loaded} live=${preview}>${(present) => !present ? html`<p>The role no longer exists.</p>` : html`
        <p>This deletes the role with its ${count(present.permissions.length, "permission")}. You cannot undo this.</p>
        ${present.permissions.length > 0 && html`<${Permissions} of=${present.permissions} />`}
        <${Affected} users=${present.users} effect="The role is taken at once from" />
        ${present.users.includes(auth?.user) && html`<${Warning}>You are signed in as a user with this role, and may lose your access.<//>`}`}
      <//>
    <//>`;
}

export function Roles({ route: { query: { prefix = "" } } }) {
  const mayManage = useMayManage();
  const live = useLive(() => read("/v1/roles"), []);
  const roles = live.data?.roles.filter(({ role }) => fromText(role).startsWith(prefix));
  const columns = {
    Role: ({ role }) => html`<b><${Text} of=${role} /></b>`,
    Permissions: (role) => (allOf(role).length > 0 ? html`<${Permissions} of=${allOf(role)} />` : "none"),
    "": mayManage && ((role) => html`
      <span class="actions">
        <${Action} name="Edit ${role.role}" dialog=${() => html`<${EditRole} role=${role} />`}>Edit<//>
        <${Action} danger name="Delete ${role.role}" dialog=${() => html`<${DeleteRole} name=${role.role} />`}>Delete<//>
      </span>`),
  };
  return html`
    <div class="title">
      <h1>Roles</h1>
      <${Filter} name="Names that start with" value=${prefix} linkTo=${(prefix) => link("roles", "", { prefix })} />
      ${mayManage && html`<${Action} dialog=${() => html`<${EditRole} />`}>New role<//>`}
    </div>
    <section class="card">
      <${Loaded} live=${live}>${() => html`
        <${Table} rows=${roles.slice(0, ROWS_MAX)} id=${({ role }) => role} columns=${columns} empty="No roles are here." />
        ${roles.length > ROWS_MAX && html`<${Note}>The first ${ROWS_MAX} of ${number(roles.length)}. Enter the start of a name to find others.<//>`}`}
      <//>
      <${Note}>The built-in role <b>${ROOT_ROLE}</b> may do everything.<//>
      <${ModeNote} />
    </section>
    <${CommandLine} line=${command("role list")} />`;
}
