package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.kv.command.ImportState;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodePaths;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies an {@link ImportBatch}: all of its nodes or none. Only a session can watch the tree, so
 * without sessions the history gets only the first new node of each command.
 */
final class ZnodeImports {
  private final Draft draft;
  private final ImportCheck check;
  private final ZnodeChanges.Writer writer;
  private final boolean isWatched;
  private int written;

  private ZnodeImports(Draft draft, ImportBatch command, String principal) {
    this.draft = draft;
    TreeAccess access =
        new TreeAccess(draft.access.table(), principal, draft.now, command.identities());
    check = new ImportCheck(access, draft.level, draft.meter);
    writer = new ZnodeChanges.Writer(0, command.address());
    isWatched = !draft.tree.sessions().isEmpty();
  }

  static Result apply(Draft draft, ImportBatch command, String principal) {
    State before = draft.state();
    long objectBytes = ObjectBudget.usedBy(draft, draft.author);
    ZnodeImports nodes = new ZnodeImports(draft, command, principal);
    Failure refusal = null;
    for (int i = 0; refusal == null && i < command.nodes().size(); i++) {
      ImportState obstacle = nodes.write(command.nodes().get(i));
      refusal = obstacle == null ? null : new Failure.ImportRefused(i, obstacle);
    }
    if (refusal == null && nodes.written > 0) {
      refusal = ObjectBudget.refusalOfNodes(draft, objectBytes);
      refusal = refusal == null ? draft.growthRefusal(draft.pendingBytes()) : refusal;
    }
    if (refusal != null) {
      draft.rollBack(before);
      return refusal;
    }
    return new TreeResult.Imported(nodes.written);
  }

  /** Returns null if the tree has the node afterwards. */
  private @Nullable ImportState write(ImportedNode wanted) {
    ImportCheck.Verdict verdict = check.check(draft.tree, wanted);
    Znode node = verdict.node();
    if (node == null) {
      ImportState state = verdict.state();
      return state == ImportState.SAME || state == ImportState.SAME_STAT ? null : state;
    }
    if (Math.max(wanted.mzxid(), wanted.pzxid()) > draft.revision()) {
      return ImportState.FUTURE_ZXID;
    }
    Znode parent = draft.tree.node(ZnodePaths.parentOf(wanted.path()));
    if (parent == null) {
      return ImportState.NO_PARENT;
    }
    if (wanted.path().equals(ZnodePaths.ROOT)) {
      takeOverRoot(parent, node);
    } else {
      // An ancestor lacks the source's other children, so its list of children has changed.
      Znode added = wanted.isAncestor() ? node.withPzxid(draft.nextRevision()) : node;
      boolean isReported = isWatched || draft.lastNodeEvent() == null;
      ZnodeChanges.addImported(draft, parent, withChild(parent), added, isReported ? writer : null);
    }
    written++;
    return null;
  }

  /** A client that reconnects finds the changes of a node that it has seen by the node's zxids. */
  private Znode withChild(Znode parent) {
    if (parent.children().awaited() == 0) {
      return parent.withNewChild(draft.nextRevision());
    }
    Znode changed = parent.withAwaitedChild();
    return isWatched && parent.key().isEmpty() ? changed.withPzxid(draft.nextRevision()) : changed;
  }

  /** No number of the root moves backward. */
  private void takeOverRoot(Znode root, Znode source) {
    Znode.Content old = root.content();
    Znode.Content content = source.content();
    boolean setsData = !Objects.equals(old.data(), content.data());
    long mzxid = setsData && isWatched ? draft.nextRevision() : content.mzxid();
    Znode merged =
        new Znode(
            root.key(),
            root.czxid(),
            root.ctime(),
            new Znode.Content(
                content.data(),
                Math.max(old.version(), content.version()),
                Math.max(old.mzxid(), mzxid),
                Math.max(old.mtime(), content.mtime())),
            source.acl(),
            Math.max(root.aversion(), source.aversion()),
            new Znode.Children(
                root.children().count(),
                Math.max(root.children().created(), source.children().created()),
                Math.max(root.children().pzxid(), source.children().pzxid()),
                source.children().awaited()),
            root.lifetime());
    Znode current = root;
    if (setsData) {
      current = merged.withSameAclAs(root);
      ZnodeChanges.replace(draft, ZnodeChange.DATA_SET, root, current, writer);
    }
    if (root.acl().equals(merged.acl())) {
      draft.tree = draft.tree.replace(current, merged);
    } else {
      ZnodeChanges.replace(draft, ZnodeChange.ACL_SET, current, merged, writer);
    }
  }
}
