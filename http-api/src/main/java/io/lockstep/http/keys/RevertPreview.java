package io.lockstep.http.keys;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.KeyFields;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Problems;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Result.Reverted;
import io.lockstep.kv.key.RevertPlan;
import io.lockstep.kv.key.RevertPlan.Change;
import io.lockstep.kv.lease.LeaseView;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Computes the preview of a revert in steps, and sends it. Owned by the exchange's loop. */
final class RevertPreview {
  private static final int KEYS_OF_STEP = 1_000;

  private final Exchange exchange;
  private final long revision;
  private final long toRevision;
  private final int limit;
  private final RevertPlan plan;

  /** Throws if the history of {@code view} does not contain {@code toRevision}. */
  RevertPreview(Exchange exchange, KvView view, Bytes prefix, long toRevision, int limit) {
    if (!view.readable(toRevision)) {
      throw new ProblemException(
          Problems.of(
              new Failure.RevertOutOfHistory(
                  toRevision, view.compactedRevision() + 1, view.revision()),
              null));
    }
    this.exchange = exchange;
    this.revision = view.revision();
    this.toRevision = toRevision;
    this.limit = limit;
    this.plan =
        new RevertPlan(
            view.events().keysAt(toRevision),
            view.events().keys(),
            prefix,
            id -> acceptsKeys(view.lease(id, 0)),
            view.limits().keysOfRevertMax(view.level()));
  }

  private static boolean acceptsKeys(@Nullable LeaseView lease) {
    return lease != null && !lease.anonymous();
  }

  void advance() {
    if (!plan.advance(KEYS_OF_STEP)) {
      exchange.later(this::advance);
      return;
    }
    Failure refusal = plan.refusal();
    if (refusal != null) {
      exchange.problem(Problems.of(refusal, null));
    } else {
      send();
    }
  }

  private void send() {
    List<Change> all = plan.changes();
    new ListResponse(exchange, revision)
        .then(json -> write(json.begin().field("to_revision", toRevision), plan.totals()))
        .list("changes", all.subList(0, Math.min(limit, all.size())), RevertPreview::write)
        .then(json -> json.field("more", all.size() > limit).field("revision", revision).end())
        .send();
  }

  /** Writes the totals into an open object. */
  static void write(JsonWriter json, Reverted totals) {
    json.field("created", totals.created())
        .field("updated", totals.updated())
        .field("deleted", totals.deleted())
        .field("skipped", totals.skipped());
  }

  private static void write(JsonWriter json, Change change) {
    json.begin().key("key", change.key());
    json.field("action", change.action().name().toLowerCase(Locale.ROOT));
    if (change.action() == RevertPlan.Action.SKIP) {
      json.field("reason", "lease-ended");
    }
    write(json, "current", change.current());
    write(json, "target", change.target());
    json.end();
  }

  private static void write(JsonWriter json, String name, @Nullable KeyRecord record) {
    if (record != null) {
      KeyFields.write(json.name(name).begin(), record);
      KeyFields.write(json, record.stamp()).end();
    }
  }
}
