package io.lockstep.http.keys;

import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.KeyFields;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Problems;
import io.lockstep.http.request.Query;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Result.Reverted;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.key.RevertPlan;
import io.lockstep.kv.key.RevertPlan.Change;
import io.lockstep.kv.lease.LeaseView;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the preview of a revert or an undo in steps, and sends it. Owned by the exchange's loop.
 */
final class RevertPreview {
  private static final int KEYS_OF_STEP = 1_000;
  private static final int LIMIT_DEFAULT = 100;
  private static final int LIMIT_MAX = 10_000;

  private final Exchange exchange;
  private final KvView view;
  private final int limit;
  private final RevertPlan plan;
  private final Consumer<JsonWriter> heading;

  /**
   * Creates a preview; {@link #advance} computes and sends it.
   *
   * @param heading writes the fields that name the earlier state
   */
  RevertPreview(
      Exchange exchange,
      KvView view,
      Differences differences,
      int limit,
      Consumer<JsonWriter> heading) {
    this.exchange = exchange;
    this.view = view;
    this.limit = limit;
    this.heading = heading;
    this.plan =
        new RevertPlan(
            differences,
            id -> acceptsKeys(view.lease(id, 0)),
            view.limits().keysOfRevertMax(view.level()));
  }

  /** Reads the parameter {@code limit}. */
  static int limit(Query query) {
    return (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
  }

  /** Throws if the history of {@code view} does not contain {@code revision}. */
  static void requireInHistory(KvView view, long revision) {
    if (!view.readable(revision)) {
      Failure failure =
          new Failure.RevertOutOfHistory(revision, view.compactedRevision() + 1, view.revision());
      throw new ProblemException(Problems.of(failure, null));
    }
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
    if (refusal instanceof Failure.Forbidden(Need missing)) {
      exchange.access().require(view, missing); // Throws, and records the refusal.
    }
    if (refusal != null) {
      exchange.problem(Problems.of(refusal, null));
    } else {
      send();
    }
  }

  private void send() {
    List<Change> all = plan.changes();
    new ListResponse(exchange, view.revision())
        .then(json -> heading.accept(json.begin()))
        .then(json -> write(json, plan.totals()))
        .list("changes", all.subList(0, Math.min(limit, all.size())), RevertPreview::write)
        .then(
            json -> json.field("more", all.size() > limit).field("revision", view.revision()).end())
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
