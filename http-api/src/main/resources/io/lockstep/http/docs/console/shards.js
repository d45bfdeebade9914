// Lists the groups of shards.
import { read, url } from "./api.js";
import { command, CommandLine } from "./command.js";
import { number } from "./format.js";
import { useLive, useSession } from "./live.js";
import { bytesOf } from "./names.js";
import { whyEmpty } from "./permissions.js";
import { link } from "./route.js";
import { Group, GroupState } from "./shard-group.js";
import { AlsoReadable, Filter, html, Loaded, Name, Pages, Table } from "./ui.js";

const ROWS_MAX = 100;

const COLUMNS = {
  Group: ({ name }) => html`<${Name} name=${name} href=${link("shards", name)} />`,
  Shards: (group) => number(group.count),
  Workers: (group) => number(group.worker_count),
  State: (group) => html`<${GroupState} group=${group} />`,
};

async function readGroups(query) {
  const page = await read(url("/v1/shards", query));
  return { more: page.more, groups: page.items.map((group) => ({ ...group, name: bytesOf(group, "name") })) };
}

function GroupList({ query: { prefix = "", after } }) {
  const { may, hasLeader } = useSession();
  const { prefixes: [listed, ...otherPrefixes], names } = may.readable("shard", prefix);
  const live = useLive(async () => (listed === undefined ? { groups: [] } : readGroups({ prefix: listed, after, limit: ROWS_MAX })), [listed, after]);
  const others = [
    ...otherPrefixes.map((prefix) => [`${prefix}*`, link("shards", "", { prefix })]),
    ...names.map((name) => [name, link("shards", name)]),
  ];
  const empty = whyEmpty(may, "shard", prefix, "groups", "No groups are here. The first worker that joins a group creates it.");
  return html`
    <div class="title">
      <h1>Shards</h1>
      <${Filter} name="Groups that start with" value=${prefix} linkTo=${(prefix) => link("shards", "", { prefix })} />
    </div>
    <section class="card">
      <${Loaded} live=${live}>${({ groups, more }) => html`
        <${Table} rows=${groups} id=${(group) => group.name} columns=${COLUMNS} empty=${empty} />
        <${Pages} first=${after && link("shards", "", { prefix })} next=${more && link("shards", "", { prefix, after: groups.at(-1).name })} />`}
      <//>
      <${AlsoReadable} links=${others} />
    </section>
    <${CommandLine} line=${command("shards", [], { prefix: listed, stale: !hasLeader })} />`;
}

export const Shards = ({ route }) =>
  route.name ? html`<${Group} key=${route.name} route=${route} />` : html`<${GroupList} query=${route.query} />`;
