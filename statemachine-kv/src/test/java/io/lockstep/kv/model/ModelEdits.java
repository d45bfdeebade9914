package io.lockstep.kv.model;

import io.lockstep.kv.command.Command.EditNodes;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import java.util.List;
import java.util.TreeMap;

/** Contract: changes of nodes without a session. */
final class ModelEdits {
  private ModelEdits() {}

  static Result apply(KvModel model, EditNodes edit) {
    TreeMap<String, ModelNode> saved = new TreeMap<>();
    model.tree.nodes.forEach((path, node) -> saved.put(path, node.copy()));
    var answers = List.copyOf(model.answers.all);
    Failure refusal;
    try {
      edit.write().steps().forEach(step -> apply(model.tree, edit, step));
      refusal = edit.write().onlyRemoves() ? null : model.quotaRefusal(model.history.openWeight());
    } catch (ModelTree.Refusal e) {
      refusal = new Failure.EditRefused(e.error);
    }
    if (refusal == null) {
      return new TreeResult.Edited(edit.write().steps().size());
    }
    model.tree.nodes = saved;
    model.answers.all.clear();
    model.answers.all.addAll(answers);
    model.history.discardOpenEvents();
    return refusal;
  }

  private static void apply(ModelTree tree, EditNodes edit, TreeStep step) {
    ModelNode none = new ModelNode();
    ModelNode before =
        step instanceof TreeStep.Create ? none : tree.nodes.getOrDefault(step.path(), none).copy();
    tree.edit(edit, step);
    if (before.owner != 0) {
      throw new ModelTree.Refusal(TreeError.NO_CHILDREN_FOR_EPHEMERALS);
    }
    if (before.mzxid > edit.seenRevision()) {
      throw new ModelTree.Refusal(TreeError.BAD_VERSION);
    }
  }
}
