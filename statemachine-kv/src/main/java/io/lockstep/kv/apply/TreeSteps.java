package io.lockstep.kv.apply;

import static io.lockstep.kv.command.TreeError.BAD_ARGUMENTS;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.TreeStep.Create;
import io.lockstep.kv.command.WriteOutcome.StepResult;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Session;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.Znode.Lifetime;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps of one client. The checks are in ZooKeeper's order, so a step with several
 * faults gets the same error as there.
 */
final class TreeSteps {
  private static final int SEQUENCE_DIGITS = 10;

  /** A step has failed. The caller must undo the steps before it. */
  static final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;

    final TreeError error;

    private Refusal(TreeError error) {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
      this.error = error;
    }
  }

  private final Draft draft;
  private final ZnodeChanges.Writer writer;
  private final TreeAccess access;

  TreeSteps(Draft draft, ZnodeChanges.Writer writer, TreeAccess access) {
    this.draft = draft;
    this.writer = writer;
    this.access = access;
  }

  StepResult apply(TreeStep step) throws Refusal {
    require(!ZnodePaths.isTooLong(step.path()), BAD_ARGUMENTS);
    // A step reads each character of its path several times.
    draft.meter.visit(10L + step.path().length() / 8);
    return switch (step) {
      case Create create -> create(create);
      case TreeStep.Delete delete -> delete(delete);
      case TreeStep.SetData set -> setData(set);
      case TreeStep.SetAcl set -> setAcl(set);
      case TreeStep.Check check -> {
        require(ZnodePaths.isValid(check.path()), BAD_ARGUMENTS);
        requireVersion(node(Action.EXISTS, check.path()).content().version(), check.version());
        yield StepResult.NONE;
      }
    };
  }

  private StepResult create(Create create) throws Refusal {
    Lifetime lifetime = lifetime(create);
    require(ZnodePaths.hasParent(create.path()) && fits(create.data()), BAD_ARGUMENTS);
    Acl acl = acl(create.acl());
    String path = create.isSequential() ? create.path() + sequenceNumber(create) : create.path();
    if (!access.roleAllows(Action.CREATE, path, draft.meter)) {
      // Programs create each ancestor of their nodes, and ignore only this error.
      boolean exists =
          access.roleAllows(Action.EXISTS, path, draft.meter) && draft.tree.node(path) != null;
      throw new Refusal(exists ? TreeError.NODE_EXISTS : TreeError.NO_AUTH);
    }
    Znode parent = nodeWithAcl(Action.CREATE, path);
    require(ZnodePaths.isValid(path), BAD_ARGUMENTS);
    require(draft.tree.node(path) == null, TreeError.NODE_EXISTS);
    require(parent.kind() != ZnodeKind.EPHEMERAL, TreeError.NO_CHILDREN_FOR_EPHEMERALS);
    require(
        lifetime.kind() != ZnodeKind.EPHEMERAL || session().hasRoomFor(path),
        TreeError.QUOTA_EXCEEDED);
    Acl shared = acl.equals(parent.acl()) ? parent.acl() : acl;
    Znode node = Znode.create(path, create.data(), shared, lifetime, draft.nextRevision(), time());
    ZnodeChanges.add(draft, parent, node, writer);
    return new StepResult(path, node.stat());
  }

  private Lifetime lifetime(Create create) throws Refusal {
    long ttl = create.ttlMillis();
    if (create.flags() == Create.WITH_TTL || create.flags() == Create.SEQUENTIAL_WITH_TTL) {
      require(ttl > 0 && ttl <= TreeLimits.NODE_TTL_MILLIS_MAX, BAD_ARGUMENTS);
      return Lifetime.ofTtl(ttl, draft.now);
    }
    require(ttl < 0, BAD_ARGUMENTS);
    return switch (create.flags()) {
      case Create.PERSISTENT, Create.PERSISTENT_SEQUENTIAL -> Lifetime.PERSISTENT;
      case Create.EPHEMERAL, Create.EPHEMERAL_SEQUENTIAL -> Lifetime.of(session());
      case Create.CONTAINER -> Lifetime.CONTAINER;
      default -> throw new Refusal(BAD_ARGUMENTS);
    };
  }

  /** Ten characters, or eleven for some numbers after the counter has overflowed. */
  private String sequenceNumber(Create create) {
    Znode parent = draft.tree.node(ZnodePaths.parentOf(create.path()));
    long number = parent == null ? 0 : parent.children().created();
    String sign = number < 0 ? "-" : "";
    String digits = Long.toString(Math.abs(number));
    int zeros = Math.max(0, SEQUENCE_DIGITS - sign.length() - digits.length());
    return sign + "0".repeat(zeros) + digits;
  }

  private StepResult delete(TreeStep.Delete delete) throws Refusal {
    String path = delete.path();
    require(ZnodePaths.hasParent(path) && !ZnodePaths.isBuiltIn(path), BAD_ARGUMENTS);
    node(Action.DELETE, path);
    Znode node = node(path);
    requireVersion(node.content().version(), delete.version());
    require(node.children().count() == 0, TreeError.NOT_EMPTY);
    ZnodeChanges.remove(draft, node, ZnodeChange.DELETED, writer);
    return StepResult.NONE;
  }

  private StepResult setData(TreeStep.SetData set) throws Refusal {
    require(ZnodePaths.isValid(set.path()) && fits(set.data()), BAD_ARGUMENTS);
    Znode node = node(Action.SET_DATA, set.path());
    requireVersion(node.content().version(), set.version());
    Znode changed = node.withData(set.data(), draft.nextRevision(), time(), draft.now);
    ZnodeChanges.replace(draft, ZnodeChange.DATA_SET, node, changed, writer);
    return new StepResult("", changed.stat());
  }

  private StepResult setAcl(TreeStep.SetAcl set) throws Refusal {
    require(ZnodePaths.isValid(set.path()), BAD_ARGUMENTS);
    Acl acl = acl(set.acl());
    Znode node = node(Action.SET_ACL, set.path());
    requireVersion(node.aversion(), set.version());
    Znode changed = node.withAcl(acl);
    ZnodeChanges.replace(draft, ZnodeChange.ACL_SET, node, changed, writer);
    return new StepResult("", changed.stat());
  }

  private Acl acl(List<AclEntry> entries) throws Refusal {
    Acl acl = Acl.requested(entries, access.identities(), draft.level, draft.meter);
    if (acl == null) {
      throw new Refusal(TreeError.INVALID_ACL);
    }
    return acl;
  }

  /** The existing node whose ACL decides about an action, if that ACL allows it. */
  private Znode nodeWithAcl(Action action, String path) throws Refusal {
    Znode node = node(action.aclPath(path));
    require(access.aclAllows(action, path, node.acl(), draft.meter), TreeError.NO_AUTH);
    return node;
  }

  /** As {@link #nodeWithAcl}, if the roles allow the action too. */
  private Znode node(Action action, String path) throws Refusal {
    require(access.roleAllows(action, path, draft.meter), TreeError.NO_AUTH);
    return nodeWithAcl(action, path);
  }

  private Znode node(String path) throws Refusal {
    draft.meter.search(1);
    Znode node = draft.tree.node(path);
    if (node == null) {
      throw new Refusal(TreeError.NO_NODE);
    }
    return node;
  }

  private Session session() throws Refusal {
    require(writer.session() != 0, BAD_ARGUMENTS);
    return draft.tree.sessions().require(writer.session());
  }

  private long time() {
    return draft.stamp().timeMillis();
  }

  private boolean fits(@Nullable Bytes data) {
    return data == null || data.length() <= TreeLimits.dataBytesMax(draft.level);
  }

  private static void requireVersion(int version, int expected) throws Refusal {
    require(expected == TreeStep.ANY_VERSION || expected == version, TreeError.BAD_VERSION);
  }

  private static void require(boolean condition, TreeError error) throws Refusal {
    if (!condition) {
      throw new Refusal(error);
    }
  }
}
