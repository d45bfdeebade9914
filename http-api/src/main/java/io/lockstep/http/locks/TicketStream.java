package io.lockstep.http.locks;

import io.lockstep.frontend.request.AccessProblems;
import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.AnswerTask;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.frontend.server.ResponseStream;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.Permits;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TicketId;
import io.lockstep.service.Coordinator;
import io.lockstep.service.RequestRefusal;
import io.lockstep.service.SubmissionResult;
import org.jspecify.annotations.Nullable;

/**
 * Streams the status of a ticket as server-sent events, and polls the ticket while the stream is
 * open. While the ticket is queued, the stream sends a {@code queued} event with its position
 * immediately and then every few seconds. The last event is {@code held} or {@code elected} after a
 * grant, {@code ended} if the ticket ended without a grant, {@code goodbye} if this node can no
 * longer report the status, or {@code denied} if the client has lost its token or a permission.
 */
final class TicketStream {
  private static final long INTERVAL_MILLIS = 5_000;

  private final Coordinator coordinator;
  private final Exchange exchange;
  private final LockName name;
  private final TicketId ticket;
  private final ResponseStream out;
  private boolean started;

  TicketStream(Coordinator coordinator, Exchange exchange, LockName name, TicketId ticket) {
    this.coordinator = coordinator;
    this.exchange = exchange;
    this.name = name;
    this.ticket = ticket;
    this.out = new ResponseStream(exchange, () -> {});
    out.onDenied(TicketStream::writeDenied);
  }

  void start() {
    poll(null, 0);
  }

  /**
   * Polls the ticket and sends the result to the client. Waits up to {@code waitMillis} for the
   * ticket to be granted or to end.
   *
   * @param last the result of the previous poll; null to poll at once
   */
  private void poll(SubmissionResult.@Nullable Done last, long waitMillis) {
    long deadline = exchange.deadlineNanos(0);
    if (started) {
      // The timeout of the request limits only the time until the first event.
      deadline = coordinator.clock().nanoTime() + 2 * INTERVAL_MILLIS * 1_000_000;
    }
    var wait = coordinator.poll(name, ticket, last, waitMillis, deadline, new PollReply());
    exchange.onDisconnect(wait::cancel);
  }

  private void handle(SubmissionResult result) {
    switch (result) {
      case SubmissionResult.Done done -> handle(done);
      case SubmissionResult.Unknown unknown -> {
        if (started) {
          poll(null, 0);
        } else {
          exchange.problem(Problems.of(RequestRefusal.NOT_CONFIRMED));
        }
      }
      case SubmissionResult.NotApplied refused -> {
        if (started) {
          end("goodbye", Problems.of(refused.refusal()));
        } else {
          exchange.problem(Problems.of(refused.refusal()));
        }
      }
      case SubmissionResult.WaitTimedOut passed -> poll(null, 0);
    }
  }

  private void handle(SubmissionResult.Done done) {
    AppliedResult applied = done.applied();
    switch (applied.result()) {
      case Result.Success success -> {
        begin(applied.revision());
        String event =
            success instanceof Result.LockGranted ? LockFields.heldState(name.kind()) : "queued";
        JsonWriter json = exchange.json().plain("event: ").plain(event).plain("\ndata: ");
        TicketRequests.write(exchange, json, Permits.NONE, success);
        if (success instanceof Result.LockGranted) {
          TicketRequests.writeWaited(exchange, json, done);
        }
        out.write(json.field("revision", applied.revision()).end().plain("\n\n"));
        if (success instanceof Result.LockGranted) {
          out.end();
        } else if (out.full()) {
          exchange.channel().cut();
        } else {
          poll(done, INTERVAL_MILLIS);
        }
      }
      case Failure failure -> {
        Problem problem = TicketRequests.problemOf(exchange, failure);
        if (started) {
          end("ended", problem);
        } else {
          exchange.problem(problem);
        }
      }
      case Result.OutcomeOnly none -> exchange.channel().cut();
    }
  }

  private void begin(long revision) {
    if (!started) {
      started = true;
      out.begin(200, revision, HeaderNames.EVENT_STREAM);
    }
  }

  private void end(String event, Problem problem) {
    JsonWriter json = exchange.json().plain("event: ").plain(event).plain("\ndata: ").begin();
    json.field("code", problem.code().text()).field("detail", problem.detail()).end();
    out.write(json.plain("\n\n"));
    out.end();
  }

  private static void writeDenied(JsonWriter json, Problem reason) {
    json.plain("event: denied\ndata: ").begin();
    AccessProblems.writeDenial(json, reason).end().plain("\n\n");
  }

  /** Continues the stream with the result of a poll. */
  private final class PollReply extends AnswerTask {
    PollReply() {
      super(exchange);
    }

    @Override
    protected void answered(SubmissionResult result) {
      TicketPermission.beforeShowing(exchange, result, () -> handle(result));
    }
  }
}
