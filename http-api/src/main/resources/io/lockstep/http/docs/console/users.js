// Lists, creates, changes and deletes users.
import { ModeNote, Names, requireUnchanged, ROOT_ROLE, useMayManage, userLink, userUrl } from "./access.js";
import { getIfExists, read, readIfExists, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { Action, Confirm, usePreview } from "./dialog.js";
import { count, number } from "./format.js";
import { useState } from "./lib/hooks.js";
import { useLive, useSession } from "./live.js";
import { fromText, label, toText, visible } from "./names.js";
import { link } from "./route.js";
import { Tokens } from "./tokens.js";
import { Badge, Choices, Facts, Filter, html, Input, Loaded, Note, Pages, Table, Text, Warning } from "./ui.js";

const ROWS_MAX = 100;

function putCommand(name, roles, password) {
  const options = { roles: roles.length > 0 ? fromText(roles.join(",")) : [""], "password-file": password && "FILE" };
  return roles.some((role) => role.includes(",")) ? null : command("user put", [fromText(name || "USER")], options);
}

/** Changes the roles and the password of `user`, or creates a user. */
function EditUser({ user }) {
  const { auth } = useSession();
  const [typed, setName] = useState("");
  const [roles, setRoles] = useState(user?.roles ?? []);
  const [password, setPassword] = useState("");
  const name = user?.user ?? typed.trim();
  const live = useLive(() => read("/v1/roles"), [], 0);
  const options = (page) => [...new Set([ROOT_ROLE, ...page.roles.map(({ role }) => role), ...(user?.roles ?? [])])];
  async function run(send) {
    await requireUnchanged(userUrl(name), "roles", user?.roles);
    await send("PUT", userUrl(name), { roles, password: password || undefined });
    location.assign(userLink(name));
  }
  return html`
    <${Confirm} title=${user ? `Edit ${visible(name)}` : "New user"} verb="Save" ready=${name !== ""} run=${run}
      done="Saved ${visible(name)}." line=${putCommand(name, roles, password)}>
      ${!user && html`<${Input} title="Name" required value=${typed} onChange=${setName} />`}
      <${Loaded} live=${live}>${(page) => html`<${Choices} title="Roles" options=${options(page)} chosen=${roles} onChange=${setRoles} />`}<//>
      <${Input} title="Password, only for clients of etcd. Leave it empty ${user?.password ? "to keep the present one" : "for none"}"
        type="password" autocomplete="new-password" value=${password} onChange=${setPassword} />
      <p>The roles apply at once to all clients of this user. The role ${ROOT_ROLE} may do everything.</p>
      ${user && password && html`<p>The new password revokes the tokens that clients of etcd got with the old one.</p>`}
      ${name === auth?.user && user?.roles.some((role) => !roles.includes(role)) &&
        html`<${Warning}>You are signed in as this user. Without the roles that you remove, you may be unable to undo this.<//>`}
    <//>`;
}

function DeleteUser({ user }) {
  const { auth } = useSession();
  const preview = usePreview(async () => {
    const present = await getIfExists(userUrl(user.user));
    return present && { roles: present.roles, tokens: present.tokens.map(({ id }) => id) };
  });
  async function run(send) {
    await send("DELETE", userUrl(user.user));
    location.assign(link("users"));
  }
  return html`
    <${Confirm} title="Delete ${visible(user.user)}?" verb="Delete" danger preview=${preview} run=${run} done="Deleted ${visible(user.user)}."
      line=${command("user delete", [fromText(user.user)])}>
      <${Loaded} live=${preview}>${(present) => !present ? html`<p>The user no longer exists.</p>` : html`
        <p>This deletes the user, its ${count(present.tokens.length, "token")}, and its password and quota if it has them. You cannot undo this.</p>
        <p>Its clients lose ${present.roles.length > 0 ? html`the roles <${Names} of=${present.roles} />` : "their access"} at once, and can no longer renew their leases.</p>`}
      <//>
      ${user.user === auth?.user && html`<${Warning}>You are signed in as this user, and will lose your access.<//>`}
    <//>`;
}

function rolesOf({ roles, unknown_roles: unknown = [] }) {
  const known = roles.filter((role) => !unknown.includes(role));
  return roles.length === 0 ? "none" : html`
    <${Names} of=${known} /> ${unknown.map((role) => html`<${Badge} tone="warn"><${Text} of="${role} does not exist" /><//> `)}`;
}

function User({ name }) {
  const mayManage = useMayManage();
  const live = useLive(() => readIfExists(userUrl(name)), [name]);
  const user = live.data;
  return html`
    <div class="title">
      <h1><a href=${link("users")}>Users</a> / <${Text} of=${name} /></h1>
      ${user && mayManage && html`
        <span class="actions">
          <${Action} dialog=${() => html`<${EditUser} user=${user} />`}>Edit<//>
          <${Action} danger dialog=${() => html`<${DeleteUser} user=${user} />`}>Delete<//>
        </span>`}
    </div>
    <${Loaded} live=${live}>${() => !user ? html`<${Note}>This user does not exist.<//>` : html`
      <section class="card" aria-label="User"><${Facts} of=${{ Roles: rolesOf(user), "Password for etcd's API": user.password ? "set" : "none" }} /></section>
      <${Tokens} user=${user} />`}
    <//>
    <${CommandLine} line=${command("user get", [fromText(name)])} />`;
}

/** The API has no filter. It lists the users after a name, so a user with exactly that name needs its own read. */
async function readUsers(start, after) {
  const prefix = toText(start) ?? "";
  const [page, exact] = await Promise.all([
    read(url("/v1/users", { after: after ?? start, limit: ROWS_MAX })),
    !after && /^[^\s/?]+$/.test(prefix) && readIfExists(userUrl(prefix)).catch(() => null),
  ]);
  const users = [exact, ...page.users].filter((user) => user?.user?.startsWith(prefix));
  return { users, next: page.next?.startsWith(prefix) && fromText(page.next) };
}

function UserList({ query: { prefix = "", after } }) {
  const live = useLive(() => readUsers(prefix, after), [prefix, after]);
  const columns = {
    User: ({ user }) => html`<a href=${userLink(user)}><${Text} of=${user} /></a>`,
    Roles: rolesOf,
    Tokens: ({ tokens }) => number(tokens.length),
    Password: ({ password }) => password && "set",
  };
  return html`
    <div class="title">
      <h1>Users</h1>
      <${Filter} name="Names that start with" value=${prefix} linkTo=${(prefix) => link("users", "", { prefix })} />
      ${useMayManage() && html`<${Action} dialog=${() => html`<${EditUser} />`}>New user<//>`}
    </div>
    <section class="card">
      <${Loaded} live=${live}>${({ users, next }) => html`
        <${Table} rows=${users} id=${({ user }) => user} columns=${columns} empty="No users are here." />
        <${Pages} first=${after && link("users", "", { prefix })} next=${next && link("users", "", { prefix, after: next })} />`}
      <//>
      <${ModeNote} />
    </section>
    <${CommandLine} line=${command("user list")} />`;
}

export const Users = ({ route: { name, query } }) =>
  name ? html`<${User} name=${toText(name) ?? label(name)} />` : html`<${UserList} query=${query} />`;
