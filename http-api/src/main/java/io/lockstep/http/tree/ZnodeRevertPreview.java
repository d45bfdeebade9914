package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.http.keys.RevertTarget;
import io.lockstep.kv.apply.ZnodeRevertPlan;
import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.kv.tree.Znode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Computes the preview of a subtree's revert in steps, and sends it. */
final class ZnodeRevertPreview {
  /** Bounds the memory. A larger revert reads the history once more for each such batch. */
  private static final int PATHS_MAX = 20_000;

  private final TreeReader reader;
  private final RevertTarget target;
  private final long revision;
  private final int limit;
  private final boolean onlyDeleted;
  private final ZnodeRevertPlan plan;
  private final ZnodeRevertTotals totals = new ZnodeRevertTotals();
  private final List<ZnodeRevertPlan.Change> firstChanges = new ArrayList<>();

  ZnodeRevertPreview(
      TreeReader reader, String path, RevertTarget target, int limit, boolean onlyDeleted) {
    this.reader = reader;
    this.target = target;
    this.revision = target.in(reader.view);
    this.limit = limit;
    this.onlyDeleted = onlyDeleted;
    this.plan =
        reader.plan(new ZnodeRevertPlan.Target(path, revision, reader.view.revision()), path);
  }

  void run() {
    reader.inSteps(
        () -> plan.advance(PATHS_MAX, this::take) || plan.position() != null, this::send);
  }

  private boolean take(ZnodeRevertPlan.Change change) {
    if (onlyDeleted && change.isUpdate()) {
      return true;
    }
    totals.add(change);
    if (firstChanges.size() < Math.min(limit, totals.visible())) {
      firstChanges.add(change);
    }
    return true;
  }

  private void send() {
    reader.send(
        reader
            .response()
            .then(json -> target.write(json, reader.view.events().at(revision)))
            .then(totals::write)
            .list("changes", firstChanges, this::write)
            .then(json -> json.field("more", totals.visible() > limit)));
  }

  private void write(JsonWriter json, ZnodeRevertPlan.Change change) {
    json.begin();
    switch (change) {
      case ZnodeRevertPlan.Skip(String path, ZnodeRevertPlan.Reason reason) ->
          json.field("path", path)
              .field("action", "skip")
              .field("reason", reason.name().toLowerCase(Locale.ROOT).replace('_', '-'));
      case ZnodeRevertPlan.Restore(ZnodeRestore restore, Znode current, Znode earlier, _) -> {
        json.field("path", restore.path()).field("action", current == null ? "create" : "update");
        if (current != null && reader.mayRead(restore.path(), current.acl())) {
          write(json.name("current"), restore, current);
        }
        write(json.name("target"), restore, earlier);
      }
    }
    json.end();
  }

  /** Writes those parts of a node that the revert sets. */
  private static void write(JsonWriter json, ZnodeRestore restore, Znode node) {
    json.begin().field("kind", TreeFields.kind(node.kind()));
    if (restore.content() != null) {
      TreeFields.data(json, node.data());
    }
    if (!restore.acl().isEmpty()) {
      TreeFields.acl(json, node.acl());
    }
    json.end();
  }
}
