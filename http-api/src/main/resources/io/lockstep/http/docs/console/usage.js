// Shows which prefixes and users take up the cluster, and how near each is to its quota.
import { read, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { number, size } from "./format.js";
import { useLive, useSession } from "./live.js";
import { bytesOf } from "./names.js";
import { whyEmpty } from "./permissions.js";
import { link } from "./route.js";
import { Card, Facts, html, Loaded, Meter, Name, Note, Table, Text } from "./ui.js";

const ROWS_MAX = 100;
const NO_FOLDERS = "No folders are here.";

/** A column with the use of `field`, and with its limit if the row has one. */
const used = (field, format = number) => (row) => {
  const limit = row.quota?.[field];
  return limit === undefined
    ? format(row[field])
    : html`${format(row[field])} <small>of ${format(limit)}</small> <${Meter} share=${limit ? row[field] / limit : 1} />`;
};

/** As `used`, for a field that only some rows have. Without a use or a limit there is no column. */
const usedIfAny = (rows, field, format) =>
  rows.some((row) => row[field] > 0 || row.quota?.[field] !== undefined) && ((row) => field in row && used(field, format)(row));

const Rows = ({ title, rows, ...table }) => html`
  <${Card} title=${title} aside=${rows.length > ROWS_MAX && `the first ${ROWS_MAX}`}>
    <${Table} rows=${rows.slice(0, ROWS_MAX)} ...${table} />
  <//>`;

function Prefixes({ usage, parent }) {
  const { may } = useSession();
  const empty = may.any("cluster", "admin") ? NO_FOLDERS : whyEmpty(may, "key", parent, "keys", NO_FOLDERS);
  const rows = usage.prefixes.map((row) => ({ ...row, prefix: bytesOf(row, "prefix") }));
  const columns = {
    Prefix: ({ prefix }) => html`<${Name} name=${prefix} href=${link("usage", prefix)} />`,
    Size: used("bytes", size),
    Keys: used("keys"),
    "Recent history": usedIfAny(rows, "history_bytes", size),
    "Share of the size": usage.bytes > 0 && ((row) => html`<${Meter} share=${row.bytes / usage.bytes} neutral />`),
    "": ({ prefix }) => html`<a href=${link("keys", prefix)}>Open keys</a>`,
  };
  return html`<${Rows} title="Prefixes" rows=${rows} id=${(row) => row.prefix} columns=${columns} empty=${empty} />`;
}

function Users({ users }) {
  const columns = {
    User: (row) => html`<b><${Text} of=${row.user} /></b>`,
    Leases: used("leases"),
    "Locks and waiters": used("locks"),
    "Stored answers": used("stored_answers"),
    "Watches at this node": used("watches"),
    "Recent history": usedIfAny(users, "history_bytes", size),
    "Other objects": usedIfAny(users, "object_bytes", size),
    "Open requests": usedIfAny(users, "open_requests"),
    Requests: ({ quota }) => quota?.requests_per_second !== undefined && `at most ${number(quota.requests_per_second)}/s`,
  };
  return html`<${Rows} title="Users" rows=${users} id=${(row) => row.user} columns=${columns} empty="No user owns anything or has a quota." />`;
}

export function Usage({ route: { name: prefix } }) {
  const { may } = useSession();
  const live = useLive(() => read(url("/v1/usage", { prefix })), [prefix]);
  const facts = (usage) => ({
    "Quota of the cluster": usage.quota_bytes > 0 &&
      html`${size(usage.used_bytes)} <small>of ${size(usage.quota_bytes)}</small> <${Meter} share=${usage.used_bytes / usage.quota_bytes} />`,
    Keys: usage.keys !== undefined && number(usage.keys),
    "Size of the keys": usage.bytes !== undefined && size(usage.bytes),
  });
  return html`
    <div class="title"><h1>${prefix ? html`<a href=${link("usage")}>Usage</a> / <${Name} name=${prefix} />` : "Usage"}</h1></div>
    <${Loaded} live=${live}>${(usage) => html`
      ${Object.values(facts(usage)).some(Boolean) && html`<section class="card"><${Facts} of=${facts(usage)} /></section>`}
      ${!may.any("cluster", "admin") && html`<${Note}>This shows only the keys that your user may read, and only your own user. To see all, it needs cluster:admin.<//>`}
      <${Prefixes} usage=${usage} parent=${prefix} />
      ${!prefix && html`<${Users} users=${usage.users} />`}`}
    <//>
    <${CommandLine} line=${command("usage", prefix ? [prefix] : [])} />`;
}
