package io.lockstep.http.tree;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.kv.apply.NodeRevertPlan;
import io.lockstep.kv.command.Result;

/** Counts the nodes of a revert or of its preview. Owned by the loop of the exchange. */
final class NodeRevertTotals {
  private long created;
  private long updated;
  private long skipped;
  private long hidden;

  void add(NodeRevertPlan.Change change) {
    switch (change) {
      case NodeRevertPlan.Restore restore when restore.current() == null -> created++;
      case NodeRevertPlan.Restore _ -> updated++;
      case NodeRevertPlan.Skip skip when skip.reason() == NodeRevertPlan.Reason.HIDDEN -> hidden++;
      case NodeRevertPlan.Skip _ -> skipped++;
    }
  }

  void add(Result.Reverted applied) {
    created += applied.created();
    updated += applied.updated();
    skipped += applied.skipped();
  }

  /** The nodes that a preview may list. */
  long visible() {
    return created + updated + skipped;
  }

  JsonWriter write(JsonWriter json) {
    return json.field("created", created)
        .field("updated", updated)
        .field("skipped", skipped)
        .field("hidden", hidden);
  }
}
