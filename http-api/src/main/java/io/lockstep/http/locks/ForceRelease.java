package io.lockstep.http.locks;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.request.Utf8;
import io.lockstep.frontend.resource.AnswerTask;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.RequestKeys;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.resource.BodyFields;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command.LockForce;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.LockName;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.RequestKey;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import io.lockstep.service.SubmissionResult;
import org.jspecify.annotations.Nullable;

/**
 * {@code DELETE /v1/locks/{name}?force=true&reason=...}: forcibly releases a lock for one or all of
 * its holders, and likewise an election or a semaphore. The node logs the outcome, even if the
 * client has disconnected.
 */
final class ForceRelease {
  private static final long TOKEN_MAX = (1L << 53) - 1;

  private final Coordinator coordinator;

  ForceRelease(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  void serve(Exchange exchange, LockName name) {
    exchange.refuseBody();
    Query query = exchange.query();
    if (!query.flag("force")) {
      throw Query.bad(
          "force",
          "must be true to end the grant of another client; use POST "
              + (name.kind() == LockKind.ELECTION ? ":resign" : ":release")
              + " to end your own, and ?ticket= to leave the queue");
    }
    String reason = query.text("reason");
    if (reason == null || reason.isBlank()) {
      throw Query.bad("reason", "is required: it is recorded in the history and the log");
    }
    BodyFields.checkedText("reason", reason);
    long token = query.number("token", 1, TOKEN_MAX, 0);
    LeaseId lease = leaseOf(query);
    query.finish();
    LockForce force = new LockForce(name, token, lease, reason);
    RequestKey key = RequestKeys.of(exchange, Bytes.EMPTY);
    if (token == 0 && lease == null && key == null) {
      throw Query.bad(
          "force",
          "needs the parameter token or lease, or the header Idempotency-Key, because a repeated"
              + " request would end the grant of the next holder. GET on this path shows the"
              + " fencing token. To end a lock delay, or the grants of all holders, send the"
              + " header");
    }
    exchange
        .access()
        .whenAllowed(
            new AccessCheck.ForCommand(force),
            () ->
                coordinator.submit(
                    exchange.identity().request(key, force),
                    exchange.deadlineNanos(0),
                    new Reply(exchange, force)));
  }

  private static @Nullable LeaseId leaseOf(Query query) {
    String text = query.text("lease");
    LeaseId lease = text == null ? null : LeaseId.parse(text);
    if (text != null && lease == null) {
      throw Query.bad("lease", "must be a lease id");
    }
    return lease;
  }

  private static void forced(Exchange exchange, AppliedResult applied, Result.Success result) {
    Result.LockForced forced = Mutations.expect(Result.LockForced.class, result);
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("state", "forced")
            .key("name", forced.name().text())
            .field("token", forced.token())
            .field("holders", forced.holders());
    exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
  }

  /** Logs the outcome, and responds if the client still waits. */
  private static final class Reply extends AnswerTask {
    private final LockForce force;

    Reply(Exchange exchange, LockForce force) {
      super(exchange);
      this.force = force;
    }

    @Override
    protected void arrived(SubmissionResult result) {
      exchange()
          .record()
          .audit(
              "force-release "
                  + ObjectKind.of(force.name().kind()).text()
                  + "="
                  + quoted(force.name().text().utf8())
                  + " reason="
                  + quoted(force.reason())
                  + (force.lease() == null ? "" : " lease=" + force.lease())
                  + " principal="
                  + exchange().identity().user()
                  + " "
                  + outcome(result));
      super.arrived(result);
    }

    @Override
    protected void answered(SubmissionResult result) {
      Mutations.finish(exchange(), result, null, ForceRelease::forced);
    }

    private static String quoted(String text) {
      return '"' + Utf8.printable(text).replace('"', '\'') + '"';
    }

    private static String outcome(SubmissionResult result) {
      return switch (result) {
        case SubmissionResult.Done done ->
            switch (done.applied().result()) {
              case Result.LockForced forced ->
                  "outcome=applied revision="
                      + done.applied().revision()
                      + " token="
                      + forced.token()
                      + (done.applied().replayed() ? " replayed=true" : "");
              case Result.Success other -> "outcome=applied";
              case Result.OutcomeOnly(boolean applied) ->
                  applied ? "outcome=applied replayed=true" : "outcome=not_applied replayed=true";
              case Failure refused -> "outcome=not_applied";
            };
        case SubmissionResult.NotApplied refused -> "outcome=not_applied";
        case SubmissionResult.WaitTimedOut passed -> "outcome=not_applied";
        case SubmissionResult.Unknown unknown -> "outcome=unknown";
      };
    }
  }
}
