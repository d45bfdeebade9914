package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ImportState;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Tree;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.work.WorkMeter;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares the nodes of another ZooKeeper with a tree, for one client. It compares data and digests
 * only if the client may read them, so that no client can test a guess. For one thread.
 */
public final class ImportCheck {
  /**
   * The result for one node.
   *
   * @param node the node to write, if it is {@link ImportState#MISSING}; otherwise null
   */
  public record Verdict(ImportState state, @Nullable Znode node) {}

  private final TreeAccess access;
  private final int level;
  private final WorkMeter meter;

  /** Most nodes have the ACL of the node before them, and share its object. */
  private Acl lastAcl = Acl.OPEN;

  public ImportCheck(TreeAccess access, int level, WorkMeter meter) {
    this.level = level;
    this.access = access;
    this.meter = meter;
  }

  /** A node may be missing although its parent is missing too, or its zxids are in the future. */
  public Verdict check(Tree tree, ImportedNode wanted) {
    String path = wanted.path();
    Bytes data = wanted.data();
    meter.visit(10L + path.length() / 8 + wanted.acl().size());
    if (!ZnodePaths.isValid(path) || ZnodePaths.isWithin(path, "/zookeeper")) {
      return new Verdict(ImportState.BAD_PATH, null);
    }
    if (data != null && data.length() > TreeLimits.dataBytesMax(level)) {
      return new Verdict(ImportState.TOO_LARGE, null);
    }
    if (!hasValidStat(wanted)) {
      return new Verdict(ImportState.BAD_STAT, null);
    }
    Acl acl =
        wanted.acl().equals(lastAcl.entries())
            ? lastAcl
            : Acl.requested(wanted.acl(), List.of(), level, meter);
    if (acl == null) {
      return new Verdict(ImportState.BAD_ACL, null);
    }
    lastAcl = acl;
    meter.search(2);
    meter.bytes(data == null ? 0 : data.length());
    Znode node = Znode.imported(wanted, acl);
    Znode present = tree.node(path);
    ImportState state;
    if (present == null) {
      state = ofNew(path, tree.node(ZnodePaths.parentOf(path)));
    } else if (path.equals(ZnodePaths.ROOT)) {
      state = ofRoot(present, node, wanted.isAncestor());
    } else {
      state = wanted.isAncestor() ? ofAncestor(path, present, node) : ofCopy(path, present, node);
    }
    return new Verdict(state, state == ImportState.MISSING ? node : null);
  }

  private static boolean hasValidStat(ImportedNode node) {
    return node.czxid() >= 0
        && node.mzxid() >= node.czxid()
        && node.pzxid() >= 0
        && Math.min(node.ctime(), node.mtime()) >= 0
        && Math.min(node.version(), node.aversion()) >= 0
        && node.children() >= 0
        && node.childrenCreated() >= node.children();
  }

  /** An imported parent admits the children that it came with, whatever its ACL. */
  private ImportState ofNew(String path, @Nullable Znode parent) {
    if (parent == null || parent.children().awaited() > 0) {
      return ImportState.MISSING;
    }
    if (!access.aclAllows(Action.CREATE, path, parent.acl(), meter)) {
      return ImportState.DENIED;
    }
    return parent.kind() == ZnodeKind.EPHEMERAL ? ImportState.NO_PARENT : ImportState.MISSING;
  }

  private ImportState ofCopy(String path, Znode present, Znode node) {
    boolean hasSameStat =
        isSameNode(present, node)
            && present.content().version() == node.content().version()
            && present.content().mzxid() == node.content().mzxid()
            && present.content().mtime() == node.content().mtime()
            && present.children().created() == node.children().created()
            && present.children().pzxid() == node.children().pzxid();
    if (!hasSameStat) {
      return ImportState.DIFFERENT;
    }
    if (!isVisible(path, present)) {
      return ImportState.SAME_STAT;
    }
    return hasSameContent(present, node) ? ImportState.SAME : ImportState.DIFFERENT;
  }

  private ImportState ofAncestor(String path, Znode present, Znode node) {
    if (!isVisible(path, present)) {
      return isSameNode(present, node) ? ImportState.SAME_STAT : ImportState.DIFFERENT;
    }
    return allowsNoMore(present.acl(), node.acl()) ? ImportState.SAME : ImportState.DIFFERENT;
  }

  /** The root always exists. It counts as missing while it holds nothing that could be lost. */
  private ImportState ofRoot(Znode root, Znode node, boolean isAncestor) {
    if (!isVisible(ZnodePaths.ROOT, root)) {
      return ofAncestor(ZnodePaths.ROOT, root, node);
    }
    if (hasSameContent(root, node)
        && root.content().version() >= node.content().version()
        && root.aversion() >= node.aversion()
        && root.children().created() >= node.children().created()) {
      return ImportState.SAME;
    }
    if (root.children().count() == 1
        && (Objects.equals(root.data(), Bytes.EMPTY) || Objects.equals(root.data(), node.data()))
        && (root.acl().equals(Acl.OPEN) || root.acl().equals(node.acl()))
        && access.aclAllows(Action.SET_DATA, ZnodePaths.ROOT, root.acl(), meter)
        && access.aclAllows(Action.SET_ACL, ZnodePaths.ROOT, root.acl(), meter)) {
      return ImportState.MISSING;
    }
    return isAncestor ? ofAncestor(ZnodePaths.ROOT, root, node) : ImportState.DIFFERENT;
  }

  private static boolean isSameNode(Znode present, Znode node) {
    return present.kind() == ZnodeKind.PERSISTENT
        && present.czxid() == node.czxid()
        && present.ctime() == node.ctime()
        && present.aversion() == node.aversion();
  }

  private static boolean hasSameContent(Znode present, Znode node) {
    return Objects.equals(present.data(), node.data()) && present.acl().equals(node.acl());
  }

  private boolean isVisible(String path, Znode node) {
    Acl acl = node.acl();
    return access.aclAllows(Action.READ, path, acl, meter)
        && (acl.entries().stream().noneMatch(one -> one.identity().scheme().equals(Identity.DIGEST))
            || access.aclAllows(Action.SET_ACL, path, acl, meter));
  }

  private boolean allowsNoMore(Acl present, Acl source) {
    for (AclEntry entry : present.entries()) {
      meter.visit(source.entries().size());
      int rights = 0;
      for (AclEntry other : source.entries()) {
        if (other.identity().equals(entry.identity()) || other.identity().equals(Identity.ANYONE)) {
          rights |= other.rights();
        }
      }
      if ((entry.rights() & AclEntry.ALL & ~rights) != 0) {
        return false;
      }
    }
    return true;
  }
}
