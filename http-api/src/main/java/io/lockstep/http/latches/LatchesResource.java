package io.lockstep.http.latches;

import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.resource.Keys;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ReadTask;
import io.lockstep.http.locks.ListPage;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.http.resource.NameRemoval;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.primitive.Latch;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/latches/{name}}: records that a party has arrived at a latch, and lets the client wait
 * until all parties have arrived.
 */
public final class LatchesResource {
  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public LatchesResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  /** Writes a page of {@code GET /v1/latches}. */
  public static void list(ListPage page) {
    page.write(
        page.listings::latches,
        latch ->
            page.json
                .field("open", latch.open())
                .field("arrived", latch.arrived().size())
                .field("parties", latch.parties()));
  }

  public void remove(Exchange exchange) {
    NameRemoval.serve(exchange, mutations, Command.RemoveLatch::new);
  }

  public void show(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    exchange.refuseBody();
    Consistency consistency = Consistency.of(exchange.query());
    exchange.query().finish();
    reads.read(
        exchange,
        consistency,
        new Need.OnName(ObjectKind.LATCH, Verb.READ, name),
        (x, view) -> {
          Latch latch = view.latch(name);
          if (latch == null) {
            x.problem(
                Problem.of(
                    ProblemCode.LATCH_NOT_FOUND,
                    "no party has arrived at this latch: check the name"));
          } else {
            answer(x, 200, view.revision(), stateOf(latch));
          }
        });
  }

  public void arrive(Exchange exchange) {
    Bytes name = Keys.nameOf(exchange);
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      int parties = parties(json);
      Bytes id = BodyFields.requiredText(json, "id", Limits.LATCH_ID_BYTES_MAX);
      long waitMillis = BodyFields.waitMillis(json);
      json.finish();
      mutations.submit(
          exchange,
          new Command.ArriveLatch(name, parties, id),
          json,
          (x, applied, result) -> arrived(x, name, waitMillis, applied, result));
    });
  }

  private static int parties(JsonBody json) {
    long parties = json.number("parties", 1);
    if (parties > Limits.LATCH_PARTIES_MAX) {
      throw new ProblemException(
          Problem.of(ProblemCode.NOT_ALLOWED, "parties must be at most " + Limits.LATCH_PARTIES_MAX)
              .with("field", "parties")
              .with("limit", Limits.LATCH_PARTIES_MAX));
    }
    return (int) parties;
  }

  private void arrived(
      Exchange exchange,
      Bytes name,
      long waitMillis,
      AppliedResult applied,
      Result.Success result) {
    Result.LatchState state = Mutations.expect(Result.LatchState.class, result);
    if (state.open() || waitMillis == 0) {
      answerArrival(exchange, applied.revision(), state);
    } else {
      exchange.waitForClients();
      long deadline = coordinator.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
      coordinator.awaitLatch(name, deadline, new Reply(exchange, name, state));
    }
  }

  private static Result.LatchState stateOf(Latch latch) {
    return new Result.LatchState(latch.parties(), latch.arrived().size());
  }

  private static void answerArrival(Exchange exchange, long revision, Result.LatchState state) {
    answer(exchange, state.open() ? 200 : 202, revision, state);
  }

  private static void answer(
      Exchange exchange, int status, long revision, Result.LatchState state) {
    JsonWriter json = exchange.json().begin().field("open", state.open());
    json.field("arrived", state.arrived()).field("parties", state.parties());
    exchange.answer(status, revision, json.end());
  }

  /** Responds when the latch has opened or the client's wait has timed out. */
  private final class Reply extends ReadTask {
    private final Bytes name;
    private final Result.LatchState onArrival;

    Reply(Exchange exchange, Bytes name, Result.LatchState onArrival) {
      super(exchange);
      this.name = name;
      this.onArrival = onArrival;
    }

    @Override
    protected void answered(@Nullable RequestRefusal refusal) {
      RequestRefusal reason = coordinator.mayServe() ? refusal : RequestRefusal.DIVERGED;
      if (reason != null && reason != RequestRefusal.NOT_REACHED) {
        // The arrival is committed: only the wait failed.
        exchange().problem(Problems.of(reason).withOutcome(RequestOutcome.APPLIED));
        return;
      }
      KvView view = coordinator.view();
      Latch latch = view.latch(name);
      // This node may not have applied the arrival yet, or the latch may have been removed since.
      Result.LatchState seen = latch == null ? onArrival : stateOf(latch);
      Result.LatchState latest = seen.arrived() < onArrival.arrived() ? onArrival : seen;
      answerArrival(exchange(), view.revision(), latest);
    }
  }
}
