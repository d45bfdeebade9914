package io.lockstep.cli.check;

import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Table;
import io.lockstep.client.Json;
import io.lockstep.linearizability.Operation;
import io.lockstep.linearizability.VersionedModel.Call;
import io.lockstep.linearizability.VersionedModel.Condition;
import io.lockstep.linearizability.VersionedModel.Response;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Shows the calls that lead to the first impossible response of a key. */
final class ViolationReport {
  private static final int ROWS_MAX = 12;

  private final String key;
  private final Operation<Call, Response> impossible;
  private final List<Operation<Call, Response>> calls;

  ViolationReport(KeyHistory history) {
    Operation<Call, Response> first = history.firstViolation();
    this.key = history.key();
    this.impossible = first;
    this.calls =
        history.calls().stream()
            .filter(call -> call.invokedAt() <= first.returnedAt())
            .sorted(Comparator.comparingLong(Operation::invokedAt))
            .toList();
  }

  void print(Output output) {
    output.line("No order of the calls for " + key + " explains the marked response:");
    Table table = new Table("SENT", "ANSWERED", "ENDPOINT", "CALL", "RESPONSE");
    int from = Math.min(calls.indexOf(impossible), Math.max(0, calls.size() - ROWS_MAX));
    for (Operation<Call, Response> call : calls.subList(from, calls.size())) {
      table.row(
          seconds(call.invokedAt()),
          call.isAnswered() ? seconds(call.returnedAt()) : null,
          call.client(),
          describe(call.call()),
          describe(call.response()) + (call.equals(impossible) ? "  <- impossible" : ""));
    }
    output.print(table);
  }

  Json toJson() {
    Json list = Json.array();
    for (Operation<Call, Response> call : calls) {
      list.add(
          Json.object()
              .put("sent_ms", call.invokedAt() / 1000.0)
              .put("answered_ms", call.isAnswered() ? call.returnedAt() / 1000.0 : null)
              .put("endpoint", call.client())
              .put("call", describe(call.call()))
              .put("response", describe(call.response()))
              .put("impossible", call.equals(impossible)));
    }
    return Json.object().put("key", key).put("calls", list);
  }

  private static String seconds(long micros) {
    return String.format(Locale.ROOT, "%.4fs", micros / 1e6);
  }

  private static String describe(Call call) {
    if (!(call instanceof Call.Put put)) {
      return call instanceof Call.Get ? "get" : "delete";
    } else if (put.condition() instanceof Condition.RevisionIs is) {
      return "put " + put.value() + " if at revision " + is.revision();
    }
    return "put " + put.value() + (put.condition() instanceof Condition.Absent ? " if absent" : "");
  }

  @SuppressWarnings("IfChainToSwitch") // The other responses share one text.
  private static String describe(@Nullable Response response) {
    if (response instanceof Response.Found found) {
      return found.value() + " of revision " + found.revision() + ", version " + found.version();
    } else if (response instanceof Response.Written written) {
      return "written at revision " + written.revision();
    } else if (response instanceof Response.Deleted deleted) {
      return "deleted at revision " + deleted.revision();
    } else if (response instanceof Response.Refused refused) {
      return refused.current() > 0 ? "refused: key is at revision " + refused.current() : "refused";
    }
    return response == null ? "unknown outcome" : "not found";
  }
}
