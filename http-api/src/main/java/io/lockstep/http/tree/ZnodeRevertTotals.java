package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.kv.apply.ZnodeRevertPlan;
import io.lockstep.kv.command.Result;

/** Counts the nodes of a revert or of its preview. Owned by the loop of the exchange. */
final class ZnodeRevertTotals {
  private long created;
  private long updated;
  private long skipped;
  private long hidden;

  void add(ZnodeRevertPlan.Change change) {
    switch (change) {
      case ZnodeRevertPlan.Restore restore when restore.current() == null -> created++;
      case ZnodeRevertPlan.Restore _ -> updated++;
      case ZnodeRevertPlan.Skip skip when skip.reason() == ZnodeRevertPlan.Reason.HIDDEN ->
          hidden++;
      case ZnodeRevertPlan.Skip _ -> skipped++;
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
