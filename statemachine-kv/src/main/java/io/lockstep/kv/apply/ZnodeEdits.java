package io.lockstep.kv.apply;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import org.jspecify.annotations.Nullable;

/** Applies the steps of a client without a session: all of them or none. */
final class ZnodeEdits {
  private ZnodeEdits() {}

  static Result apply(Draft draft, EditNodes edit, String principal) {
    State before = draft.state();
    long objectBytes = ObjectBudget.usedBy(draft, draft.author);
    TreeError error = applySteps(draft, edit, principal);
    Failure refusal = error == null ? null : new Failure.EditRefused(error);
    if (refusal == null && !edit.write().onlyRemoves()) {
      refusal = ObjectBudget.refusalOfNodes(draft, objectBytes);
      refusal = refusal == null ? draft.growthRefusal(draft.pendingBytes()) : refusal;
    }
    if (refusal != null) {
      draft.rollBack(before);
      return refusal;
    }
    return new TreeResult.Edited(edit.write().steps().size());
  }

  private static @Nullable TreeError applySteps(Draft draft, EditNodes edit, String principal) {
    TreeAccess access = SessionOwners.access(draft, principal, edit.identities());
    TreeSteps steps = new TreeSteps(draft, new ZnodeChanges.Writer(0, edit.address()), access);
    for (TreeStep step : edit.write().steps()) {
      Znode node = step instanceof TreeStep.Create ? null : draft.tree.node(step.path());
      // The step comes first, so that a client without the right learns nothing about the node.
      try {
        steps.apply(step);
      } catch (TreeSteps.Refusal e) {
        return e.error;
      }
      if (node != null && node.kind() == ZnodeKind.EPHEMERAL) {
        return TreeError.NO_CHILDREN_FOR_EPHEMERALS;
      }
      if (node != null && node.content().mzxid() > edit.seenRevision()) {
        return TreeError.BAD_VERSION;
      }
    }
    return null;
  }
}
