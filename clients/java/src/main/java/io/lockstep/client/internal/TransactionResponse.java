package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.KeyValue;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.Transaction;
import io.lockstep.client.TransactionResult;
import java.util.List;
import java.util.Optional;

/** Reads the response to a transaction. */
final class TransactionResponse implements TransactionResult {
  private final Json body;

  /** Whether only the first branch can have run, whatever the response lacks. */
  private final boolean onlyThen;

  private TransactionResponse(Json body, boolean onlyThen) {
    this.body = body;
    this.onlyThen = onlyThen;
  }

  static TransactionResult of(Transaction transaction, Response response) {
    return new TransactionResponse(
        response.json(),
        transaction.comparisons().isEmpty() || transaction.otherwiseSteps().isEmpty());
  }

  /** Returns the result of a transaction whose comparisons failed and that has no other branch. */
  static TransactionResult comparisonsFailed(Response response) {
    Json body = Json.object().put("branch", "else").put("results", Json.array());
    return new TransactionResponse(body.put("revision", response.revision()), false);
  }

  @Override
  public boolean succeeded() {
    return onlyThen || stored().text("branch").equals("then");
  }

  @Override
  public long revision() {
    return body.number("revision");
  }

  @Override
  public Optional<KeyValue> get(int step) {
    Json result = result(step, "found", "Step.get");
    return result.flag("found")
        ? Optional.of(KeyJson.keyValue(KeyJson.name(result, "get"), result))
        : Optional.empty();
  }

  @Override
  public List<KeyValue> list(int step) {
    return KeyJson.items(result(step, "items", "Step.list"));
  }

  @Override
  public long counter(int step) {
    return Long.parseLong(result(step, "add", "Step.add").text("value"));
  }

  @Override
  public long deleted(int step) {
    return result(step, "deleted", "Step.delete or Step.deletePrefix").number("deleted");
  }

  @Override
  public boolean hasMore(int step) {
    return result(step, "more", "Step.list or Step.deletePrefix").flag("more");
  }

  @Override
  public String toString() {
    return body.toString();
  }

  private Json result(int step, String field, String kind) {
    List<Json> results = stored().list("results");
    if (step < 0 || step >= results.size() || !results.get(step).has(field)) {
      throw new IllegalArgumentException(
          "The branch that ran has no " + kind + " at position " + step + ". Check succeeded().");
    }
    return results.get(step);
  }

  private Json stored() {
    if (!body.has("branch")) {
      throw new LockstepException(
          "result-not-stored",
          Outcome.APPLIED,
          "The transaction was applied, but its response got lost and was too long to store."
              + " Read the keys at revision "
              + revision()
              + ".");
    }
    return body;
  }
}
