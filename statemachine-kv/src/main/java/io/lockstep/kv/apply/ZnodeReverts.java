package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;
import io.lockstep.kv.watch.RevisionCursor;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Applies one step of a revert of nodes, in one revision. {@link ZnodeRevertPlan} has chosen them
 * from an earlier state, so this class skips each node to which its choice no longer applies.
 */
final class ZnodeReverts {
  private final Draft draft;
  private final RestoreBatch revert;
  private final TreeAccess access;
  private final ZnodeChanges.Writer writer;

  private ZnodeReverts(Draft draft, RestoreBatch revert, String principal) {
    this.draft = draft;
    this.revert = revert;
    this.access = SessionOwners.access(draft, principal, revert.identities());
    this.writer = new ZnodeChanges.Writer(0, revert.address());
  }

  static Result apply(Draft draft, RestoreBatch revert, String principal) {
    EventLog log = draft.log();
    long kept = revert.keptRevision();
    for (long revision : List.of(kept == 0 ? draft.revision() : kept, revert.plannedRevision())) {
      if (!log.contains(revision)) {
        return new Failure.RevertOutOfHistory(revision, log.compacted() + 1, draft.revision());
      }
    }
    long objectBytes = ObjectBudget.usedBy(draft, draft.author);
    State before = draft.state();
    Result.Reverted totals = new ZnodeReverts(draft, revert, principal).restoreAll();
    if (totals.created() + totals.updated() == 0) {
      return totals;
    }
    Failure refusal = quotaRefusal(draft, objectBytes, kept);
    if (refusal != null) {
      draft.rollBack(before);
      return refusal;
    }
    return totals;
  }

  private static @Nullable Failure quotaRefusal(Draft draft, long objectBytes, long kept) {
    Failure refusal = ObjectBudget.refusalOfNodes(draft, objectBytes);
    if (refusal != null) {
      return refusal;
    }
    // A full quota would compact the revision that the next step needs.
    return kept == 0
        ? draft.growthRefusal(draft.pendingBytes())
        : draft.refusalToKeep(kept, UndoSteps.STEP_BYTES);
  }

  private Result.Reverted restoreAll() {
    Set<String> changed = changedSincePlan();
    int created = 0;
    int updated = 0;
    for (ZnodeRestore restore : revert.nodes()) {
      String path = restore.path();
      draft.meter.visit(10L + path.length() / 8);
      if (ZnodePaths.isValid(path)
          && ZnodePaths.isWithin(path, revert.path())
          && changed.add(path)) {
        Znode node = draft.tree.node(path);
        if (node == null) {
          created += create(restore) ? 1 : 0;
        } else {
          updated += update(node, restore) ? 1 : 0;
        }
      }
    }
    return new Result.Reverted(created, updated, 0, revert.nodes().size() - created - updated);
  }

  /** Includes the nodes of an earlier copy of this command, so a late copy changes nothing. */
  private Set<String> changedSincePlan() {
    Set<String> paths = new TreeSet<>();
    RevisionCursor later = draft.log().dataAfter(revert.plannedRevision());
    for (Revision revision = later.next(); revision != null; revision = later.next()) {
      draft.meter.visit(revision.events().size());
      for (Event event : revision.events()) {
        if (event instanceof Event.OfNode change) {
          String path = change.node().path();
          draft.meter.search(1L + path.length() / 128);
          paths.add(path);
        }
      }
    }
    return paths;
  }

  private boolean create(ZnodeRestore restore) {
    String path = restore.path();
    ZnodeRestore.Content content = restore.content();
    Acl acl = Acl.stored(restore.acl(), draft.level, draft.meter);
    Znode parent = draft.tree.node(ZnodePaths.parentOf(path));
    if (content == null
        || acl == null
        || parent == null
        || parent.kind() == ZnodeKind.EPHEMERAL
        || !access.aclAllows(TreeAccess.Action.CREATE, path, parent.acl(), draft.meter)) {
      return false;
    }
    Znode raised = parent.withCreatedAbove(restore.siblingsCreated());
    draft.meter.change(1);
    draft.tree = draft.tree.replace(parent, raised);
    Acl shared = acl.equals(parent.acl()) ? parent.acl() : acl;
    Znode node =
        Znode.create(path, content.data(), shared, lifetime(content), draft.nextRevision(), time())
            .withVersionAbove(restore.used().version())
            .withAversionAbove(restore.used().aversion())
            .withCreatedAbove(restore.used().created());
    ZnodeChanges.add(draft, raised, node, writer);
    return true;
  }

  private boolean update(Znode node, ZnodeRestore restore) {
    ZnodeRestore.Content content = restore.content();

    Acl acl = Acl.stored(restore.acl(), draft.level, draft.meter);
    if (!mayUpdate(node, restore, acl)) {
      return false;
    }
    // The data comes first, so that the history shows the replaced data under its own ACL.
    Znode changed = node;
    if (content != null) {
      Znode written =
          node.withData(content.data(), draft.nextRevision(), time(), draft.now)
              .withVersionAbove(restore.used().version())
              .withCreatedAbove(restore.used().created());
      boolean isPersistent = lifetime(content).kind() == ZnodeKind.PERSISTENT;
      changed = isPersistent ? written.asPersistent() : written;
      ZnodeChanges.replace(draft, ZnodeChange.DATA_SET, node, changed, writer);
    }
    if (acl != null) {
      Znode after = changed.withAcl(acl).withAversionAbove(restore.used().aversion());
      ZnodeChanges.replace(draft, ZnodeChange.ACL_SET, changed, after, writer);
    }
    return true;
  }

  /** The order of the checks is replicated, because each one charges the meter. */
  private boolean mayUpdate(Znode node, ZnodeRestore restore, @Nullable Acl validAcl) {
    boolean setsAcl = !restore.acl().isEmpty();
    boolean setsData = restore.content() != null;
    boolean changesNothing = !setsAcl && !setsData;
    boolean hasInvalidAcl = setsAcl && validAcl == null;
    if (node.kind() == ZnodeKind.EPHEMERAL || changesNothing || hasInvalidAcl) {
      return false;
    }
    if (setsAcl && !allows(TreeAccess.Action.SET_ACL, node)) {
      return false;
    }
    return !setsData || allows(TreeAccess.Action.SET_DATA, node);
  }

  private boolean allows(TreeAccess.Action action, Znode node) {
    return access.aclAllows(action, node.path(), node.acl(), draft.meter);
  }

  private Znode.Lifetime lifetime(ZnodeRestore.Content content) {
    if (content.ttlMillis() > 0) {
      return Znode.Lifetime.ofTtl(content.ttlMillis(), draft.now);
    }
    return content.isContainer() ? Znode.Lifetime.CONTAINER : Znode.Lifetime.PERSISTENT;
  }

  private long time() {
    return draft.stamp().timeMillis();
  }
}
