package io.lockstep.kv.tree;

import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.map.Digest;
import io.lockstep.kv.map.OrderedMap;
import io.lockstep.kv.map.Surcharge;
import io.lockstep.kv.tree.Znode.Children;
import io.lockstep.kv.tree.Znode.Lifetime;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All nodes and sessions. Immutable. A read takes any text as a path, and costs O(log n). */
public final class Tree {
  /** A tree without even a root, to which a snapshot adds its nodes. */
  static final Tree BLANK =
      new Tree(
          OrderedMap.natural((_, node) -> node.digest()),
          OrderedMap.natural((_, session) -> session.digest()),
          OrderedMap.natural((_, _) -> 0),
          0,
          0,
          PartialRequests.NONE,
          0);

  /** The tree of a cluster that has never used it: the nodes of a new ZooKeeper. */
  public static final Tree INITIAL =
      BLANK
          .with(builtIn(ZnodePaths.ROOT, 1, Acl.OPEN, 0))
          .with(builtIn(ZnodePaths.SYSTEM, 2, Acl.OPEN, 0))
          .with(builtIn(ZnodePaths.CONFIG, 0, Acl.READ_ONLY, -1))
          .with(builtIn(ZnodePaths.QUOTA, 0, Acl.OPEN, 0));

  private record Due(long millis, Bytes key) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      return millis == other.millis ? key.compareTo(other.key) : Long.compare(millis, other.millis);
    }
  }

  /** The answer to a read: a node or an error. */
  public sealed interface Lookup {}

  /** The node exists, and the client has the right. */
  public record Found(Znode node) implements Lookup {}

  /** The read fails with {@link TreeError#NO_NODE} or {@link TreeError#NO_AUTH}. */
  public record Refused(TreeError error) implements Lookup {}

  /**
   * The figures of the whole tree.
   *
   * @param nodes with the four that exist from the start
   * @param dataBytes the size of all paths and data
   */
  public record Totals(int nodes, int ephemerals, int sessions, long dataBytes) {}

  private final OrderedMap<Bytes, Znode> nodes;
  private final OrderedMap<Long, Session> sessions;
  private final OrderedMap<Due, Boolean> due;
  private final int ephemerals;
  private final long dataBytes;
  private final long surchargeBytes;
  private final PartialRequests partials;

  private Tree(
      OrderedMap<Bytes, Znode> nodes,
      OrderedMap<Long, Session> sessions,
      OrderedMap<Due, Boolean> due,
      int ephemerals,
      long dataBytes,
      PartialRequests partials,
      long surchargeBytes) {
    this.nodes = nodes;
    this.sessions = sessions;
    this.due = due;
    this.ephemerals = ephemerals;
    this.dataBytes = dataBytes;
    this.surchargeBytes = surchargeBytes;
    this.partials = partials;
  }

  private static Znode builtIn(String path, int children, Acl acl, int aversion) {
    Znode.Content empty = new Znode.Content(Bytes.EMPTY, 0, 0, 0);
    Children present = new Children(children, 0, 0);
    return new Znode(
        ZnodePaths.keyOf(path), 0, 0, empty, acl, aversion, present, Lifetime.PERSISTENT);
  }

  /** The node with this path, whoever asks; null if there is none. */
  public @Nullable Znode node(String path) {
    return ZnodePaths.isTooLong(path) ? null : nodes.get(ZnodePaths.keyOf(path));
  }

  /** The number of all nodes below a node. */
  public int countBelow(String path) {
    String first = withFinalSlash(path);
    String end = first.substring(0, first.length() - 1) + (char) ('/' + 1);
    return nodes.rank(Bytes.utf8(end)) - nodes.rank(Bytes.utf8(first));
  }

  /** Counts the keys of a node's children. */
  int countChildren(String path) {
    String range = withFinalSlash(path);
    return nodes.rank(Bytes.utf8(range + '\1')) - nodes.rank(Bytes.utf8(range + '\0'));
  }

  private static String withFinalSlash(String path) {
    return path.equals(ZnodePaths.ROOT) ? path : path + '/';
  }

  /** A session that has not ended; null if there is none. */
  public @Nullable Session session(long id) {
    return sessions.get(id);
  }

  /** All ephemeral nodes of a session, in the order of their keys: siblings are together. */
  public List<Znode> ephemeralsOf(Session session) {
    return session.ephemerals("", null, Integer.MAX_VALUE).stream()
        .map(ZnodePaths::keyOf)
        .sorted()
        .map(nodes::require)
        .toList();
  }

  /** The sessions by their ids. */
  public OrderedMap<Long, Session> sessions() {
    return sessions;
  }

  /** The nodes by their keys. A parent comes before its children. */
  public OrderedMap<Bytes, Znode> nodes() {
    return nodes;
  }

  /** The number of nodes without those that exist from the start. */
  public int ownNodes() {
    return nodes.size() - INITIAL.nodes.size();
  }

  public Totals totals() {
    return new Totals(nodes.size(), ephemerals, sessions.size(), dataBytes);
  }

  /** The least {@link Znode#dueMillis}. */
  public long firstDueMillis() {
    Due first = due.firstKey();
    return first == null ? Lifetime.NEVER : first.millis;
  }

  /** The node with the {@link #firstDueMillis}; null if no node will become due. */
  public @Nullable Znode firstDue() {
    Due first = due.firstKey();
    return first == null ? null : nodes.require(first.key);
  }

  /** The parent of a node, or the root itself. */
  public Znode parentOf(String path) {
    return nodes.require(ZnodePaths.keyOf(ZnodePaths.parentOf(path)));
  }

  public PartialRequests partials() {
    return partials;
  }

  public Tree with(PartialRequests changed) {
    return changed.isEmpty() && partials.isEmpty()
        ? this
        : new Tree(nodes, sessions, due, ephemerals, dataBytes, changed, surchargeBytes);
  }

  /** This tree with only its sessions. See {@link OrderedMap#unloaded}. */
  public Tree unloaded() {
    return new Tree(INITIAL.nodes.unloaded(), sessions, INITIAL.due, 0, 0, PartialRequests.NONE, 0);
  }

  /** Adds or replaces a session. */
  public Tree with(Session session) {
    return new Tree(
        nodes,
        sessions.put(session.id(), session),
        due,
        ephemerals,
        dataBytes,
        partials,
        surchargeBytes);
  }

  /** Removes a session, whose nodes must be gone. */
  public Tree withoutSession(long id) {
    return new Tree(
        nodes, sessions.remove(id), due, ephemerals, dataBytes, partials, surchargeBytes);
  }

  /** Adds a new node below {@code parent}. */
  public Tree withChild(Znode parent, Znode child) {
    return withChild(parent, parent.withNewChild(child.czxid()), child);
  }

  /** Adds a new node, which {@code changedParent} already counts. */
  public Tree withChild(Znode parent, Znode changedParent, Znode child) {
    return replace(parent, changedParent).with(child);
  }

  /** Removes a node without children, in the revision {@code zxid} at the cluster time. */
  public Tree withoutChild(Znode parent, Znode child, long zxid, long now) {
    Session owner = sessions.get(child.lifetime().session());
    return new Tree(
            nodes.remove(child.key()),
            owner == null
                ? sessions
                : sessions.put(owner.id(), owner.withoutEphemeral(child.path())),
            dueWithout(child),
            owner == null ? ephemerals : ephemerals - 1,
            dataBytes - dataBytesOf(child),
            partials,
            surchargeBytes - child.surchargeBytes())
        .replace(parent, parent.withoutChild(zxid, now));
  }

  /** Replaces a node by a later version of itself. */
  public Tree replace(Znode before, Znode after) {
    return new Tree(
        nodes.put(after.key(), after),
        sessions,
        before.dueMillis() == after.dueMillis() ? due : dueWith(dueWithout(before), after),
        ephemerals,
        dataBytes - before.dataLength() + after.dataLength(),
        partials,
        surchargeBytes - before.surchargeBytes() + after.surchargeBytes());
  }

  /** Adds a node, and leaves its parent as it is. */
  Tree with(Znode node) {
    Session owner = sessions.get(node.lifetime().session());
    return new Tree(
        nodes.put(node.key(), node),
        owner == null ? sessions : sessions.put(owner.id(), owner.withEphemeral(node.path())),
        dueWith(due, node),
        owner == null ? ephemerals : ephemerals + 1,
        dataBytes + dataBytesOf(node),
        partials,
        surchargeBytes + node.surchargeBytes());
  }

  private static long dataBytesOf(Znode node) {
    return Math.max(1L, node.key().length() - 1L) + node.dataLength();
  }

  private OrderedMap<Due, Boolean> dueWithout(Znode node) {
    long millis = node.dueMillis();
    return millis == Lifetime.NEVER ? due : due.remove(new Due(millis, node.key()));
  }

  private static OrderedMap<Due, Boolean> dueWith(OrderedMap<Due, Boolean> index, Znode node) {
    long millis = node.dueMillis();
    return millis == Lifetime.NEVER ? index : index.put(new Due(millis, node.key()), true);
  }

  /**
   * The tree after a restore: without sessions and their nodes.
   *
   * @param first the first revision of the new epoch, which deletes these nodes
   * @param committed later revisions may differ in the old cluster, and become {@code first}
   */
  public Tree inNewEpoch(long first, long committed, long now) {
    Tree tree = this;
    for (Znode node : nodes.values()) {
      if (node.kind() == ZnodeKind.EPHEMERAL) {
        tree = tree.withoutChild(tree.parentOf(node.path()), node, first, now);
      } else if (Math.max(node.content().mzxid(), node.children().pzxid()) > committed) {
        tree = tree.replace(node, node.renumbered(zxid -> zxid > committed ? first : zxid));
      }
    }
    return new Tree(
        tree.nodes,
        BLANK.sessions,
        tree.due,
        0,
        tree.dataBytes,
        PartialRequests.NONE,
        tree.surchargeBytes);
  }

  /** Whether this tree equals {@link #INITIAL}. The hash and snapshots then leave it out. */
  public boolean isUnused() {
    return sessions.isEmpty()
        && partials.isEmpty()
        && nodes.size() == INITIAL.nodes.size()
        && nodes.digest() == INITIAL.nodes.digest();
  }

  /** The size that counts against the quota; 0 for {@link #INITIAL}. */
  public long weightBytes() {
    return nodes.weight() - INITIAL.nodes.weight() + sessions.weight();
  }

  public long digest() {
    return partials.addTo(new Digest(nodes.digest()).add(sessions.digest())).value();
  }

  /** See {@link Surcharge}. */
  public long surchargeBytes() {
    return surchargeBytes;
  }
}
