package io.lockstep.http;

import io.lockstep.frontend.request.AppliedResults;
import io.lockstep.frontend.request.Consistency;
import io.lockstep.frontend.request.IdempotencyKey;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.RequestOutcome;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KnownRequest;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.LockKind;
import io.lockstep.kv.command.Principal;
import io.lockstep.kv.command.Result;
import io.lockstep.raft.bytes.Bytes;

/** {@code GET /v1/requests/{key}}: the outcome of a request with an idempotency key. */
public final class RequestsResource {
  private final Reads reads;

  public RequestsResource(Reads reads) {
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    Consistency wanted = Consistency.of(exchange.query());
    exchange.query().finish();
    Bytes key = IdempotencyKey.parse(exchange.parameter().text());
    reads.readOwn(exchange, wanted, (x, view) -> show(x, view, key));
  }

  private static void show(Exchange exchange, KvView view, Bytes key) {
    String user = exchange.identity().user();
    KnownRequest known = view.request(user, key);
    boolean isOwn = known != null || !exchange.identity().isEnforced(view);
    if (known == null) {
      // The client may have sent the request before it had credentials.
      known = view.request(Principal.ANONYMOUS.user(), key);
    }
    if (known == null) {
      exchange.problem(
          Problem.of(
                  ProblemCode.REQUEST_NOT_FOUND,
                  "no answer is stored under this idempotency key: the request never arrived, or"
                      + " its answer was deleted")
              .withOutcome(RequestOutcome.UNKNOWN));
      return;
    }
    AppliedResult answer = known.answer();
    JsonWriter json =
        exchange
            .json()
            .begin()
            .key("key", key)
            .field("outcome", AppliedResults.outcomeOf(answer).text())
            .field("age_ms", known.ageMillis())
            .field("revision", answer.revision());
    if (answer.result() instanceof Failure failure) {
      Problem problem = Problems.of(failure, null);
      json.field("code", problem.code().text()).field("status", problem.status());
    }
    if (isOwn) {
      writeResult(json, answer.result());
    }
    exchange.answer(200, view.revision(), json.end());
  }

  /** Writes the ids and tokens of the first response, for a client that lost that response. */
  private static void writeResult(JsonWriter json, Result result) {
    if (result instanceof Result.LeaseGranted granted) {
      json.field("lease", granted.lease().toString());
    } else if (result instanceof Result.LockGranted granted) {
      json.field("state", granted.name().kind() == LockKind.ELECTION ? "elected" : "held")
          .field("token", granted.token())
          .field("lease", granted.lease().toString());
    } else if (result instanceof Result.PeriodClaimed claimed) {
      json.field("token", claimed.token()).field("lease", claimed.lease().toString());
    } else if (result instanceof Result.WorkerLeased leased) {
      json.field("lease", leased.lease().toString());
    } else if (result instanceof Result.GroupJoined joined) {
      json.field("lease", joined.lease().toString());
    } else if (result instanceof Result.TtlKeyPut put && put.meta().lease() != null) {
      json.field("lease", put.meta().lease().toString());
    } else if (result instanceof Result.LockQueued queued) {
      json.field("state", "queued").field("ticket", queued.ticket().toString());
    }
  }
}
