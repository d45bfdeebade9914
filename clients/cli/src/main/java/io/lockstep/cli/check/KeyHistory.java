package io.lockstep.cli.check;

import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.linearizability.Linearizability;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.Verdict;
import io.lockstep.linearizability.VersionedModel;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** All recorded calls for one key. Times are microseconds since the start of the check. */
record KeyHistory(String key, List<Operation<Call, Response>> calls) implements CheckedHistory {
  /** Each step can keep about 100 bytes until the search ends. */
  private static final long STEPS_MAX = 500_000;

  @Override
  public ApiRequest deletion() {
    return ApiRequest.delete(Endpoint.path(key));
  }

  @Override
  public void printViolation(Output output) {
    new ViolationReport(this).print(output);
  }

  @Override
  public Json violationToJson() {
    return new ViolationReport(this).toJson();
  }

  @Override
  public Verdict verdict() {
    return Linearizability.check(new VersionedModel(), calls, STEPS_MAX);
  }

  /** Returns the earliest response of an illegal history that no order of the calls explains. */
  Operation<Call, Response> firstViolation() {
    List<Operation<Call, Response>> answered =
        calls.stream()
            .filter(Operation::isAnswered)
            .sorted(Comparator.comparingLong(Operation::returnedAt))
            .toList();
    int low = 0;
    int high = answered.size() - 1;
    while (low < high) {
      int middle = (low + high) / 2;
      if (until(answered.get(middle).returnedAt()).verdict() instanceof Verdict.Illegal) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return answered.get(low);
  }

  /** Returns the history as it was at {@code time}: later responses are unknown. */
  private KeyHistory until(long time) {
    List<Operation<Call, Response>> known = new ArrayList<>();
    for (Operation<Call, Response> call : calls) {
      if (call.returnedAt() <= time) {
        known.add(call);
      } else if (call.invokedAt() <= time) {
        known.add(Operation.unknown(call.client(), call.call(), call.invokedAt()));
      }
    }
    return new KeyHistory(key, known);
  }
}
