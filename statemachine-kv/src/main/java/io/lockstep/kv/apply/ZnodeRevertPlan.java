package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the nodes of a subtree return to an earlier revision, parents first. It compares the
 * present tree with the past, so a node that is already restored needs no change, and a client can
 * repeat a revert. A plan deletes nothing. Owned by one thread, which reads an immutable state.
 */
public final class ZnodeRevertPlan {
  /**
   * The state to which a subtree returns. The history must contain {@code revision}.
   *
   * @param previewRevision nodes that have changed after this revision stay as they are
   */
  public record Target(String path, long revision, long previewRevision) {}

  /** Why a node stays as it is. */
  public enum Reason {
    /** It has changed after the preview. */
    NODE_CHANGED,
    /** An ephemeral node has its path now. */
    EPHEMERAL,
    /** Its parent is ephemeral, or is missing and does not return. */
    PARENT_MISSING,
    /** The present ACL of the node or of its parent forbids the change. */
    ACL_DENIED,
    /** Its earlier ACL does not let the client read it, so the client must not learn its path. */
    HIDDEN
  }

  /** The decision about one node. */
  public sealed interface Change {
    /** Whether this changes a node that exists. */
    default boolean isUpdate() {
      return this instanceof Restore restore && restore.current() != null;
    }
  }

  /**
   * The node is created or updated.
   *
   * @param current null if the node is missing
   * @param earlier has the kind and the ACL that the node had
   * @param checked the ACL that must allow the change
   */
  public record Restore(ZnodeRestore restore, @Nullable Znode current, Znode earlier, Acl checked)
      implements Change {
    /** An upper bound of the size in a command, with an amount for the work to apply it. */
    public long weight() {
      ZnodeRestore.Content content = restore.content();
      Bytes data = content == null ? null : content.data();
      return 300
          + 3 * (restore.path().length() + earlier.acl().weightBytes())
          + (data == null ? 0 : data.length())
          + checked.weightBytes();
    }
  }

  /** The node stays as it is. */
  public record Skip(String path, Reason reason) implements Change {}

  /** The state of a node after its change; {@code acl} is null if it takes no children. */
  private record Decided(@Nullable Acl acl) {}

  private final EventLog log;
  private final Tree tree;
  private final TreeAccess access;
  private final Target target;
  private final WorkMeter meter;

  /** The decisions for those paths with which the present path begins. */
  private final NavigableMap<String, Decided> decided = new TreeMap<>();

  /** The present path, below the missing ancestors that must return before it. */
  private final Deque<String> pending = new ArrayDeque<>();

  private @Nullable ZnodePasts pasts;
  private boolean isSearching;
  private @Nullable String position;

  /** Plans the nodes from the path {@code from} on, and charges {@code meter} for its work. */
  public ZnodeRevertPlan(
      EventLog log, Tree tree, TreeAccess access, Target target, String from, WorkMeter meter) {
    this.log = log;
    this.tree = tree;
    this.access = access;
    this.target = target;
    this.meter = meter;
    this.position = from;
  }

  /** The path at which the plan continues; null if it is complete. */
  public @Nullable String position() {
    return position;
  }

  /**
   * Does a small part of the work on a batch of paths. Returns false at the end of the batch; the
   * next call then begins another one.
   *
   * @param pathsMax the size of a batch, which bounds the memory. Each batch reads the history
   * @param out takes a change, or returns false to end the plan before it
   */
  public boolean advance(int pathsMax, Predicate<Change> out) {
    if (position == null) {
      return false;
    }
    if (pasts == null) {
      pasts = new ZnodePasts(log, target, position, pathsMax, meter);
      isSearching = true;
    }
    if (isSearching) {
      isSearching = pasts.advance();
      return true;
    }
    return pending.isEmpty() ? beginNextPath(pasts) : decide(pasts, out);
  }

  private boolean beginNextPath(ZnodePasts batch) {
    String path = batch.nextPath();
    if (path == null) {
      position = batch.following();
      pasts = null;
      return false;
    }
    position = path;
    while (!decided.isEmpty() && !path.startsWith(decided.lastKey())) {
      decided.pollLastEntry();
    }
    ZnodePasts.Past past = batch.of(path);
    // A deleted container or node with a TTL returns only as a parent.
    if (past.node != null
        && (past.node.kind() == ZnodeKind.PERSISTENT
            || past.used.equals(ZnodeRestore.Counters.NONE) && tree.node(path) != null)) {
      pending.push(path);
    }
    return true;
  }

  private boolean decide(ZnodePasts batch, Predicate<Change> out) {
    String path = pending.element();
    meter.search(10L + path.length() / 8);
    ZnodePasts.Past past = batch.of(path);
    Znode earlier = Objects.requireNonNull(past.node);
    Znode current = tree.node(path);
    Change change;
    if (!allows(TreeAccess.Action.READ, path, earlier.acl())) {
      change = new Skip(path, Reason.HIDDEN);
    } else if (current != null) {
      change = update(path, past, earlier, current);
    } else if (past.hasChangedSincePreview) {
      change = new Skip(path, Reason.NODE_CHANGED);
    } else if (canReturn(batch, ZnodePaths.parentOf(path))) {
      pending.push(ZnodePaths.parentOf(path));
      return true;
    } else {
      change = create(batch, path, earlier);
    }
    pending.pop();
    Acl acl = change instanceof Restore ? earlier.acl() : aclOfParent(current);
    decided.put(path, new Decided(acl));
    // An ancestor that stays missing shows as the reason of the node below it.
    boolean isReported = pending.isEmpty() || change instanceof Restore;
    return change == null || !isReported || out.test(change);
  }

  /** Whether a node is missing and undecided, and the revert covers it. */
  private boolean canReturn(ZnodePasts batch, String path) {
    return !decided.containsKey(path)
        && tree.node(path) == null
        && ZnodePaths.isWithin(path, target.path())
        && batch.of(path).node != null;
  }

  private static @Nullable Acl aclOfParent(@Nullable Znode node) {
    return node == null || node.kind() == ZnodeKind.EPHEMERAL ? null : node.acl();
  }

  private Change create(ZnodePasts batch, String path, Znode earlier) {
    String parent = ZnodePaths.parentOf(path);
    Decided known = decided.get(parent);
    Acl parentAcl = known == null ? aclOfParent(tree.node(parent)) : known.acl;
    if (parentAcl == null) {
      return new Skip(path, Reason.PARENT_MISSING);
    }
    if (!allows(TreeAccess.Action.CREATE, path, parentAcl)) {
      return new Skip(path, Reason.ACL_DENIED);
    }
    ZnodeRestore restore =
        new ZnodeRestore(
            path,
            contentOf(earlier),
            earlier.acl().entries(),
            batch.of(path).used,
            batch.of(parent).used.created());
    return new Restore(restore, null, earlier, parentAcl);
  }

  /** Null if the node needs no change. */
  private @Nullable Change update(String path, ZnodePasts.Past past, Znode earlier, Znode current) {
    if (current.kind() == ZnodeKind.EPHEMERAL) {
      return new Skip(path, Reason.EPHEMERAL);
    }
    Acl acl = current.acl();
    if (past.hasData && !allows(TreeAccess.Action.READ, path, acl)) {
      return new Skip(path, Reason.ACL_DENIED);
    }
    ZnodeRestore.Counters used = past.used;
    meter.bytes(current.stat().dataLength() + acl.weightBytes());
    // A node that a client has created again repeats the numbers of the deleted one.
    Znode raised = current.withVersionAbove(used.version()).withCreatedAbove(used.created());
    boolean setsData =
        past.hasData
            && (!contentOf(earlier).equals(contentOf(current))
                || !raised.stat().equals(current.stat()));
    boolean setsAcl =
        !acl.equals(earlier.acl())
            || current.withAversionAbove(used.aversion()).aversion() != current.aversion();
    if (!setsData && !setsAcl) {
      return null;
    }
    if (past.hasChangedSincePreview) {
      return new Skip(path, Reason.NODE_CHANGED);
    }
    if (setsData && !allows(TreeAccess.Action.SET_DATA, path, acl)
        || setsAcl && !allows(TreeAccess.Action.SET_ACL, path, acl)) {
      return new Skip(path, Reason.ACL_DENIED);
    }
    List<AclEntry> entries = setsAcl ? earlier.acl().entries() : List.of();
    ZnodeRestore restore =
        new ZnodeRestore(path, setsData ? contentOf(earlier) : null, entries, used, -1);
    return new Restore(restore, current, earlier, acl);
  }

  private static ZnodeRestore.Content contentOf(Znode node) {
    return new ZnodeRestore.Content(
        node.data(), node.kind() == ZnodeKind.CONTAINER, node.lifetime().ttlMillis());
  }

  private boolean allows(TreeAccess.Action action, String path, Acl acl) {
    return access.aclAllows(action, path, acl, meter);
  }
}
