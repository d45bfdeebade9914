package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.zookeeper.wire.ClientRequest;
import io.lockstep.zookeeper.wire.ClientRequest.ReadNode;
import io.lockstep.zookeeper.wire.ClientRequest.Restored;
import io.lockstep.zookeeper.wire.ErrorCodes;
import io.lockstep.zookeeper.wire.EventType;
import io.lockstep.zookeeper.wire.Replies;
import io.lockstep.zookeeper.wire.WatchKind;
import org.jspecify.annotations.Nullable;

/** Adds and removes the watches of one connection. Each method needs the settled state. */
final class WatchRequests {
  private static final int STEP_ITEMS = 2_048;

  private static final String NO_ROOM =
      "its user has reached the limit watches of its quota, or this node has no memory for"
          + " more watches. Remove watches, use another node, or raise the quota or --heap";

  private final ClientConnection connection;
  private final WatchTable.Owner watches;

  /** The number of watches of the first request that are restored. */
  private int restored;

  WatchRequests(ClientConnection connection, WatchTable.Owner watches) {
    this.connection = connection;
    this.watches = watches;
  }

  /** As in ZooKeeper, the steps of a {@code multiRead} set no watch, whatever their flags say. */
  static boolean asksForWatch(ClientRequest.Read read) {
    return read instanceof ReadNode node && node.watch();
  }

  /** Adds the watch of a read, if it sets one, and returns the error. */
  int add(ClientRequest.Read read, KvView view) {
    if (!(read instanceof ReadNode node)) {
      return ErrorCodes.OK;
    }
    WatchKind kind = ReadReply.watchOf(node, view, connection.access);
    return kind == null ? ErrorCodes.OK : add(kind, node.path());
  }

  /** Adds a watch that stays, and returns the error. The roles must allow reading its node. */
  int add(ClientRequest.AddWatch watch, KvView view) {
    return isHidden(watch.path(), view)
        ? TreeError.NO_AUTH.code()
        : add(watch.kind(), watch.path());
  }

  /** Adds a watch, and returns the error. */
  private int add(WatchKind kind, String path) {
    if (ZnodePaths.isTooLong(path)) {
      return TreeError.BAD_ARGUMENTS.code();
    }
    if (watches.add(kind, path)) {
      return ErrorCodes.OK;
    }
    connection.log("gets no watch: " + NO_ROOM);
    return TreeError.QUOTA_EXCEEDED.code();
  }

  /** Returns the error. Outside the client's roles it does not tell whether a watch has fired. */
  int find(ClientRequest.FindWatches find, KvView view) {
    boolean found = find.kinds().stream().anyMatch(kind -> watches.has(kind, find.path()));
    if (find.remove()) {
      find.kinds().forEach(kind -> watches.remove(kind, find.path()));
    }
    return found || isHidden(find.path(), view) ? ErrorCodes.OK : ErrorCodes.NO_WATCHER;
  }

  private boolean isHidden(String path, KvView view) {
    return !connection.access.in(view).roleAllows(TreeAccess.Action.READ, path);
  }

  /** Restores a bounded number of watches. Returns whether all are restored. */
  boolean restore(ClientRequest.RestoreWatches request, KvView view) {
    for (int work = 0; restored < request.watches().size(); restored++) {
      if (work >= STEP_ITEMS || watches.isClosed()) {
        return false;
      }
      Restored watch = request.watches().get(restored);
      Znode node = view.tree().node(watch.path());
      Acl acl = node == null ? Acl.OPEN : node.acl();
      work += 2 + connection.access.cost(watch.path(), acl);
      // Whether a watch takes memory must not depend on a node that the client may not see.
      EventType missed =
          connection.access.mayWatch(watch.kind(), watch.path(), Acl.OPEN)
              ? missedEvent(watch, node, request.zxid())
              : null;
      if (missed != null) {
        if (connection.access.mayWatch(watch.kind(), watch.path(), acl)) {
          connection.event(view.revision(), Replies.event(missed, watch.path(), Replies.NO_ZXID));
        }
      } else if (!ZnodePaths.isTooLong(watch.path()) && !watches.add(watch.kind(), watch.path())) {
        // Clients ignore an error of this request, and would wait for events that never come.
        connection.close("is disconnected: " + NO_ROOM);
      }
    }
    restored = 0;
    return !watches.isClosed();
  }

  /**
   * The zxid that answers a restore. A client may send its watches in several parts, so it keeps
   * its old zxid. Otherwise it would miss their events if it lost this connection too.
   */
  static long zxidOfReply(ClientRequest.RestoreWatches request, KvView view) {
    return Math.clamp(request.zxid(), 0, view.revision());
  }

  private static @Nullable EventType missedEvent(Restored watch, @Nullable Znode node, long zxid) {
    if (!watch.kind().firesOnce()) {
      return null;
    }
    if (watch.wasMissing()) {
      return node == null ? null : EventType.CREATED;
    }
    if (node == null) {
      return EventType.DELETED;
    }
    if (watch.kind() == WatchKind.DATA) {
      return node.content().mzxid() > zxid ? EventType.DATA_CHANGED : null;
    }
    return node.children().pzxid() > zxid ? EventType.CHILDREN_CHANGED : null;
  }
}
