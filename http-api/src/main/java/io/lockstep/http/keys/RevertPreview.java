package io.lockstep.http.keys;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.ListResponse;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.KeyRecord;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Result.Reverted;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.key.RevertPlan;
import io.lockstep.kv.key.RevertPlan.Change;
import io.lockstep.kv.lease.LeaseView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.BiConsumer;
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
  private final Iterator<Differences> steps;
  private final BiConsumer<JsonWriter, Size> heading;
  private final List<Change> firstChanges = new ArrayList<>();
  private Reverted totals = new Reverted(0, 0, 0, 0);
  private Size size = new Size(0, 0, 0);
  private RevertPlan plan;

  /** The steps of a revert or an undo, and the bytes that they add to keys and history. */
  record Size(int steps, long keyBytes, long historyBytes) {}

  /**
   * Creates a preview; {@link #advance} computes and sends it.
   *
   * @param steps the keys of each command; at least one
   * @param heading writes the fields that name the earlier state
   */
  RevertPreview(
      Exchange exchange,
      KvView view,
      Iterator<Differences> steps,
      int limit,
      BiConsumer<JsonWriter, Size> heading) {
    this.exchange = exchange;
    this.view = view;
    this.limit = limit;
    this.heading = heading;
    this.steps = steps;
    this.plan = planOf(view, steps.next());
  }

  private static RevertPlan planOf(KvView view, Differences differences) {
    return new RevertPlan(
        differences,
        id -> acceptsKeys(view.lease(id, 0)),
        view.limits().keysOfRevertMax(view.level()));
  }

  /** Reads the parameter {@code limit}. */
  static int limit(Query query) {
    return (int) query.number("limit", 1, LIMIT_MAX, LIMIT_DEFAULT);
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
      // Throws, and records the refusal.
      exchange.access().require(view, new AccessCheck.ForNeed(missing));
    }
    if (refusal != null) {
      exchange.problem(Problems.of(refusal, null));
      return;
    }
    addPlan();
    if (steps.hasNext()) {
      plan = planOf(view, steps.next());
      exchange.later(this::advance);
    } else {
      send();
    }
  }

  private void addPlan() {
    List<Change> changes = plan.changes();
    firstChanges.addAll(changes.subList(0, Math.min(limit - firstChanges.size(), changes.size())));
    totals = totals.plus(plan.totals());
    size =
        new Size(
            size.steps() + 1,
            size.keyBytes() + plan.growthOfKeys(),
            size.historyBytes() + plan.growthOfHistory());
  }

  private void send() {
    long all = totals.created() + totals.updated() + totals.deleted() + totals.skipped();
    new ListResponse(exchange, view.revision())
        .then(json -> heading.accept(json.begin(), size))
        .then(json -> write(json, totals))
        .list("changes", firstChanges, RevertPreview::write)
        .then(json -> json.field("more", all > limit).field("revision", view.revision()).end())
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
      json.field("reason", change.hasChanged() ? "key-changed" : "lease-ended");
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
