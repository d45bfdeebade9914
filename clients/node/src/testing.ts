import { Lockstep } from "./client.js";
import { addTestNode, refuseOtherCluster } from "./test-nodes.js";
import { startProcess } from "./test-process.js";

const WARM_UP_MAX_MS = 300_000;
/** A value that appears after the import of the kit comes from a test. */
const SHELL = { ...process.env };

/** A real node for tests, with controls that make its clients lose their connection or grants. */
export interface TestNode {
  /** The URL for the clients of Lockstep and etcd. */
  readonly endpoint: string;
  /** The address for ZooKeeper's clients. */
  readonly zooKeeper: string;
  /** Deletes all keys, leases, grants, waiters, periods and jobs, and ends a cut. */
  clear: () => Promise<void>;
  /** Closes the connections of all clients, and each new one until `reconnect`. */
  cutOff: () => Promise<void>;
  reconnect: () => Promise<void>;
  /** Gives a lock to another client, until `revokeLock`. Its holders lose it. */
  rivalHolds: (name: string) => Promise<void>;
  /** Takes a lock away. Its holders learn that at their next renewal or guarded write. */
  revokeLock: (name: string) => Promise<void>;
  revokeLeadership: (name: string) => Promise<void>;
  /** Ends the claims of a name of `once`, so that their periods are open again. */
  revokeClaim: (name: string) => Promise<void>;
  /** Ends the lease of a shard's worker. */
  revokeShard: (group: string, number: number) => Promise<void>;
  /** Stops the node, and deletes its data. The end of the process does that too. */
  close: () => Promise<void>;
}

/**
 * Starts the jar in `LOCKSTEP_JAR`, the installation in `LOCKSTEP_HOME`, or `lockstep` on the PATH.
 * Each client without the option `endpoints` then reaches this node, also an existing one.
 * Until `close`, `LOCKSTEP_ENDPOINTS` names the node. It rejects if that variable was set before.
 */
export async function startNode(): Promise<TestNode> {
  refuseOtherCluster(SHELL);
  refuseOtherCluster(process.env);
  const {
    addresses: [endpoint = "", zooKeeper = ""],
    send,
    close,
  } = await startProcess();
  const remove = addTestNode(endpoint, SHELL);
  // The first acquire of a cold node can outlast a test's timeout.
  const client = new Lockstep({
    endpoints: endpoint,
    certificates: "",
    token: "",
    tokenFile: "",
    timeoutMs: WARM_UP_MAX_MS,
  });
  await client.withLock("lockstep-test-kit", { waitMs: 0, ttlMs: WARM_UP_MAX_MS }, () => true);
  await client.close();
  const control = (...words: string[]) => send(...words).then(() => undefined);
  return {
    endpoint,
    zooKeeper,
    clear: () => control("clear"),
    cutOff: () => control("cut"),
    reconnect: () => control("reconnect"),
    rivalHolds: (name) => control("rival", name),
    revokeLock: (name) => control("revoke-lock", name),
    revokeLeadership: (name) => control("revoke-leadership", name),
    revokeClaim: (name) => control("revoke-claim", name),
    revokeShard: (group, number) => control("revoke-shard", group, String(number)),
    close() {
      remove();
      return close();
    },
  };
}
