package io.lockstep.cli.check;

import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.linearizability.ListTransaction;
import io.lockstep.linearizability.Serializability;
import io.lockstep.linearizability.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** All transactions on the lists in one folder. Times are microseconds since the start. */
public record ListHistory(String folder, List<ListTransaction> transactions)
    implements CheckedHistory {
  @Override
  public Verdict verdict() {
    List<String> lines = explanation();
    return lines.isEmpty() ? new Verdict.Legal() : new Verdict.Illegal(String.join("\n", lines));
  }

  private List<String> explanation() {
    Serializability.Anomaly anomaly = Serializability.check(transactions);
    if (anomaly == null) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of("These transactions used lists under " + folder));
    anomaly.transactions().forEach(one -> lines.add(describe(one)));
    lines.addAll(anomaly.sentences());
    return List.copyOf(lines);
  }

  private static String describe(ListTransaction one) {
    return String.format(
        Locale.ROOT,
        "  %s at %s, %.6fs to %.6fs, %s: found %s%s",
        one.name(),
        one.client(),
        one.invokedAt() / 1e6,
        one.returnedAt() / 1e6,
        one.outcome().name().toLowerCase(Locale.ROOT),
        one.reads(),
        one.appends().isEmpty()
            ? ""
            : ", appended " + one.value() + " to " + String.join(" and ", one.appends()));
  }

  @Override
  public ApiRequest deletion() {
    return ApiRequest.delete(Endpoint.path(folder)).query("prefix", true);
  }

  @Override
  public void printViolation(Output output) {
    explanation().forEach(output::line);
  }

  @Override
  public Json violationToJson() {
    return Json.object().put("prefix", folder).put("explanation", explanation());
  }
}
