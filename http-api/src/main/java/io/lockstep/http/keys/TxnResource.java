package io.lockstep.http.keys;

import io.lockstep.frontend.request.GuardHeaders;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Limits;
import io.lockstep.kv.command.LockGuard;
import io.lockstep.kv.command.Operation;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Transaction;
import io.lockstep.service.Coordinator;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Objects;

/** {@code POST /v1/txn}: runs one of two lists of operations, depending on conditions. */
public final class TxnResource {
  private final Coordinator coordinator;
  private final Mutations mutations;

  public TxnResource(Coordinator coordinator, Mutations mutations) {
    this.coordinator = coordinator;
    this.mutations = mutations;
  }

  public void serve(Exchange exchange) {
    exchange.query().finish();
    if (exchange.list(HttpHeaders.IF_MATCH) != null
        || exchange.list(HttpHeaders.IF_NONE_MATCH) != null) {
      throw new ProblemException(
          ProblemCode.BAD_HEADER, "If-Match and If-None-Match apply to one key: use \"if\" here");
    }
    List<LockGuard> guards = GuardHeaders.parse(exchange::headers);
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      Transaction transaction = TxnBody.parse(json, coordinator::nonce);
      requireSmallValues(true, transaction.then());
      requireSmallValues(false, Objects.requireNonNullElse(transaction.otherwise(), List.of()));
      mutations.submit(
          exchange,
          new Command.Txn(transaction, guards),
          json,
          (x, applied, result) -> done(x, transaction, applied, result));
    });
  }

  /** Refuses the values that the state machine accepts only for etcd's API. */
  private void requireSmallValues(boolean then, List<Operation> branch) {
    for (int i = 0; i < branch.size(); i++) {
      if (branch.get(i) instanceof Operation.Put put
          && put.value().length() > Limits.SMALL_VALUE_BYTES_MAX) {
        Failure cause = new Failure.ValueTooLarge(coordinator.view().limits().smallValueBytesMax());
        throw new ProblemException(Problems.of(new Failure.OperationRefused(then, i, cause), null));
      }
    }
  }

  private static void done(
      Exchange exchange, Transaction transaction, AppliedResult applied, Result.Success result) {
    Result.TxnDone done = Mutations.expect(Result.TxnDone.class, result);
    List<Operation> otherwise = transaction.otherwise();
    List<Operation> branch = done.then() || otherwise == null ? transaction.then() : otherwise;
    JsonWriter json =
        exchange
            .json()
            .begin()
            .field("branch", done.then() ? "then" : "else")
            .field("revision", applied.revision())
            .name("results")
            .beginArray();
    for (int i = 0; i < branch.size(); i++) {
      TxnResults.write(exchange, json, branch.get(i), done.results().get(i));
    }
    exchange.answer(200, applied.revision(), json.endArray().end());
  }
}
