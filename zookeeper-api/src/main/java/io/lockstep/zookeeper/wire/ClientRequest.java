package io.lockstep.zookeeper.wire;

import io.lockstep.kv.command.TreeWrite;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request of a session. A null text or list of the protocol is empty here. */
public sealed interface ClientRequest {
  /** Keeps the session alive. */
  record Ping() implements ClientRequest {}

  /** Ends the session. */
  record Close() implements ClientRequest {}

  /** Adds an identity to the connection. */
  sealed interface Login extends ClientRequest {}

  /** A login in one step. */
  record Auth(String scheme, @Nullable Bytes credentials) implements Login {}

  /** One step of a login with SASL. */
  record Sasl(Bytes token) implements Login {}

  /** An operation that Lockstep lacks, with the number that the client has sent. */
  record Unsupported(int code) implements ClientRequest {}

  /** Changes the tree. There is one operation for each step. */
  record Write(TreeWrite write, List<OpCode> operations) implements ClientRequest {}

  /** Reads the state, and may set a watch on what it reads. */
  sealed interface Read extends ClientRequest {}

  /** Reads one node. The operation tells which part. */
  record ReadNode(OpCode operation, String path, boolean watch) implements Read {}

  /** Reads the data or the children of several nodes in one state. */
  record MultiRead(List<ReadNode> reads) implements Read {}

  /** Lists the ephemeral nodes of the session whose paths begin with a text. */
  record GetEphemerals(String prefix) implements Read {}

  /** Only waits until the node is current. */
  record Sync(String path) implements Read {}

  /** Lists the identities of the connection. */
  record WhoAmI() implements Read {}

  /** Adds a watch that stays. */
  record AddWatch(WatchKind kind, String path) implements ClientRequest {}

  /** Checks that a path has a watch of one of these kinds, and may remove these watches. */
  record FindWatches(List<WatchKind> kinds, String path, boolean remove) implements ClientRequest {}

  /** Restores the watches of a client that has seen the state up to {@code zxid}. */
  record RestoreWatches(long zxid, List<Restored> watches) implements ClientRequest {}

  /** One watch of a reconnected client, and whether its node was missing when it was set. */
  record Restored(WatchKind kind, String path, boolean wasMissing) {}
}
