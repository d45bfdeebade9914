package io.lockstep.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.Output;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps a budget for history from stopping a revert between two of its transactions. */
final class HistoryBudgets {
  private static final long PERIOD_MILLIS = 600_000;

  /** The cost of a revision, and that of a put beside its key and value. */
  private static final long REVISION_BYTES = 1_200;

  private static final long PUT_BYTES = 350;

  private final HttpApi api;
  private final Output output;
  private boolean hasWaited;

  HistoryBudgets(HttpApi api, Output output) {
    this.api = api;
    this.output = output;
  }

  /** Returns null if the puts fit all budgets that the user may see. */
  RevertPreview.@Nullable Warning check(List<List<ImportEntry>> batches) {
    Json quotas = api.call(ApiRequest.get("/v1/quotas")).json();
    List<RevertPreview.@Nullable Warning> warnings = new ArrayList<>();
    for (Json row : quotas.list("prefixes")) {
      Bytes prefix = Fields.bytes(row, "prefix");
      warnings.add(check(batches, prefix, row, "--prefix=" + quoted(prefix.toString())));
    }
    List<Json> users = quotas.list("users");
    String self = users.isEmpty() ? "" : api.call(ApiRequest.get("/v1/auth")).json().text("user");
    for (Json row : users) {
      if (row.text("user").equals(self)) {
        warnings.add(check(batches, Bytes.of(""), row, "--user=" + quoted(self)));
      }
    }
    return warnings.stream()
        .filter(Objects::nonNull)
        .max(Comparator.comparing(RevertPreview.Warning::refuses))
        .orElse(null);
  }

  /** Refuses if a transaction would have to wait for longer than the timeout of a request. */
  private RevertPreview.@Nullable Warning check(
      List<List<ImportEntry>> batches, Bytes prefix, Json row, String subject) {
    long budget = row.get("quota").number("history_bytes", 0);
    LongSummaryStatistics costs =
        batches.stream().mapToLong(batch -> cost(batch, prefix.toArray())).summaryStatistics();
    long needed = row.number("history_bytes", 0) + costs.getSum();
    if (budget == 0 || costs.getSum() == 0 || needed <= budget) {
      return null;
    }
    long period = periodMillis();
    long waitMillis = Math.min(needed - budget, costs.getMax()) * period / budget;
    boolean refuses = waitMillis > api.settings().timeout().toMillis();
    Duration total = Duration.ofSeconds(1 + (needed - budget) * period / budget / 1_000);
    return new RevertPreview.Warning(
        ("the revert creates %s of history, and %s about %s for a budget of %s%s."
                + " To avoid the wait, run:"
                + " lockstep quota set %s --history-bytes=%sMiB --keep-others")
            .formatted(
                Text.size(costs.getSum()),
                refuses ? "would wait" : "will wait",
                Durations.format(total),
                Text.size(budget),
                refuses ? ", which needs --timeout " + (waitMillis / 1_000 + 1) + "s" : "",
                subject,
                (needed >> 20) + 1),
        refuses);
  }

  /** The time in which a budget refills. */
  private long periodMillis() {
    try {
      Json limits = api.call(ApiRequest.get("/v1/cluster/limits")).json();
      return Math.min(PERIOD_MILLIS, limits.number("history_age_max_ms"));
    } catch (LockstepException e) {
      if (!e.code().equals("forbidden")) {
        throw e;
      }
      return PERIOD_MILLIS;
    }
  }

  private static long cost(List<ImportEntry> puts, byte[] prefix) {
    long bytes = 0;
    for (ImportEntry put : puts) {
      if (BackupKeys.startsWith(put.key().toArray(), prefix)) {
        bytes += PUT_BYTES + put.key().size() + put.value().size();
      }
    }
    return bytes == 0 ? 0 : REVISION_BYTES + bytes;
  }

  private static String quoted(String name) {
    return "'" + name.replace("'", "'\\''") + "'";
  }

  /** Repeats a conditional write for as long as a budget refuses it. */
  long whenAllowed(LongSupplier write) {
    while (true) {
      try {
        return write.getAsLong();
      } catch (LockstepException e) {
        // The errors of etcd's API, which writes the large values, have only a text.
        String body = e.response().map(response -> new String(response.body(), UTF_8)).orElse("");
        if (!body.contains("while history_bytes refills")) {
          throw e;
        }
        if (!hasWaited) {
          output.warn("the revert waits, because " + LargeValues.failure(e).getMessage());
        }
        hasWaited = true;
        pause();
      }
    }
  }

  private static void pause() {
    try {
      TimeUnit.SECONDS.sleep(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandException.refused("the command was interrupted: run it again to continue");
    }
  }
}
