package io.lockstep.http.keys;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.Digits;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.KeyFields;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ReadTask;
import io.lockstep.kv.KvView;
import io.lockstep.kv.apply.UndoSteps;
import io.lockstep.kv.apply.UndoneKeys;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.key.Differences;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Revision;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/undo/{revision}}: {@code GET} shows what the undo of one revision would change, and
 * {@code POST} applies it, or one step of it.
 */
public final class UndoResource {
  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public UndoResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  public void preview(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    long revision = revisionOf(exchange);
    int limit = RevertPreview.limit(exchange.query());
    boolean allowsSteps = exchange.query().flag("steps");
    exchange.query().finish();
    reads.readOwn(
        exchange,
        new Consistency.Linearizable(),
        (x, view) -> {
          RevertTarget.requireInHistory(view.withHistoryOfKeysChangedAt(revision), revision);
          boolean inSteps = allowsSteps && view.undoSteps(revision).areSeveral();
          Command.Undo first = new Command.Undo(revision, inSteps ? 0 : Command.Undo.WHOLE);
          Iterator<Differences> steps = new Steps(x, view, first);
          new RevertPreview(
                  x, view, steps, limit, (json, size) -> write(json, view, revision, size))
              .advance();
        });
  }

  /** The keys of each command that an undo takes. */
  private static final class Steps implements Iterator<Differences> {
    private final Exchange exchange;
    private final KvView view;
    private Command.@Nullable Undo next;
    private boolean isObserved = true;

    Steps(Exchange exchange, KvView view, Command.Undo first) {
      this.exchange = exchange;
      this.view = view;
      this.next = first;
    }

    @Override
    public boolean hasNext() {
      return next != null;
    }

    @Override
    public Differences next() {
      Command.Undo undo = Objects.requireNonNull(next);
      UndoSteps steps = view.undoSteps(undo.revision());
      int position = undo.isStep() ? steps.next(undo.from()) : 0;
      next = position == 0 ? null : new Command.Undo(undo.revision(), position);
      isObserved = isObserved && exchange.auditRecord().observe(view, checkOf(steps, undo, false));
      return UndoneKeys.toRead(view.events(), undo, steps, exchange.access().reader(view));
    }
  }

  /** Of a revision that is too large to undo at once, covers only the first step. */
  private static AccessCheck checkOf(UndoSteps steps, Command.Undo undo, boolean writes) {
    return new AccessCheck.ForUndo(steps.eventsFrom(Math.max(0, undo.from())), writes);
  }

  /** Only the permission to read its keys entitles a client to the author of a revision. */
  private static void write(JsonWriter json, KvView view, long number, RevertPreview.Size size) {
    Revision revision = view.events().at(number);
    json.field("undo_revision", number);
    if (revision.events().stream().anyMatch(Event.OfKey.class::isInstance)) {
      KeyFields.write(json, revision.stamp());
    }
    if (size.steps() > 1) {
      json.field("steps", size.steps());
      long historyBytes = size.historyBytes() + size.steps() * UndoSteps.STEP_BYTES;
      long needed = view.quotaToUndo(number, size.keyBytes(), historyBytes);
      long quota = view.limits().quotaBytes();
      if (quota > 0 && needed > quota) {
        json.field("quota_bytes_needed", needed);
      }
    }
  }

  public void undo(Exchange exchange) {
    AcceptHeader.json(exchange);
    long revision = revisionOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      int from = json.numberIn("from", 0, Integer.MAX_VALUE, Command.Undo.WHOLE);
      json.finish();
      Command.Undo undo = new Command.Undo(revision, from);
      whenKnown(exchange, revision, () -> submit(exchange, undo, json));
    });
  }

  /** Lets a node that lags catch up, because only the revision names the keys of its undo. */
  private void whenKnown(Exchange exchange, long revision, Runnable then) {
    if (revision <= coordinator.view().revision()) {
      then.run();
      return;
    }
    coordinator.read(
        exchange.deadlineNanos(0),
        new ReadTask(exchange) {
          @Override
          protected void answered(@Nullable RequestRefusal ignored) {
            then.run();
          }
        });
  }

  private void submit(Exchange exchange, Command.Undo undo, JsonBody json) {
    KvView view = coordinator.view();
    if (view.readable(undo.revision())) {
      exchange.auditRecord().observe(view, checkOf(view.undoSteps(undo.revision()), undo, true));
    }
    mutations.submit(exchange, undo, json, RevertResource::reverted);
  }

  private static long revisionOf(Exchange exchange) {
    long revision = Digits.parse(exchange.parameter().raw());
    if (revision < 1 || revision > Query.EXACT_MAX) {
      throw new ProblemException(
          ProblemCode.BAD_TARGET, "the path must end with a revision, as in /v1/undo/41");
    }
    return revision;
  }
}
