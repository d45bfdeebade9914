package io.lockstep.cli.check;

import io.lockstep.cli.common.ClusterCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Failures;
import io.lockstep.cli.common.Progress;
import io.lockstep.cli.run.Signals;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code lockstep check}. All keys are on one lease. Its end removes them also after a crash of the
 * command, and makes the cluster refuse a put that the network delivers late.
 */
@Command(
    description = {
      "Test a running cluster with reads and writes, also while you cause faults.",
      "The command reports whether the responses were linearizable, as if the cluster were"
          + " a single copy of the data. It also reports the longest outage and the"
          + " latencies. It uses a few keys of its own and removes them. Ctrl-C ends it"
          + " early, with a report. The exit status is 1 if the history is not linearizable,"
          + " 69 if no write or no read succeeded, and 75 if the checker reached its limit."
    },
    footer = "Example: lockstep check --duration 5m --endpoints n1:8400,n2:8400,n3:8400")
public final class CheckCommand extends ClusterCommand {
  private static final Duration DURATION_MAX = Duration.ofHours(12);
  private static final Duration LEASE_MARGIN = Duration.ofMinutes(10);

  @Option(
      names = "--duration",
      paramLabel = "DURATION",
      description = "How long to run: 1s to 12h (default 1m).")
  Duration duration = Duration.ofMinutes(1);

  @Option(
      names = "--rate",
      paramLabel = "COUNT",
      description = "The most requests per second, on average: 10 to 10000 (default 200).")
  int rate = 200;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "The keys begin with this text and a random name (default lockstep-check/).")
  String prefix = "lockstep-check/";

  @Option(
      names = "--transactions",
      description =
          "Check that transactions and reads of ranges are strictly serializable, instead of"
              + " checking single keys.")
  boolean transactions;

  @Override
  @SuppressWarnings("try") // The resources only have to stay open.
  protected int run() throws InterruptedException {
    if (usesSocket()) {
      throw CommandException.usage("check tests the cluster as a client does: give --endpoints");
    }
    if (duration.toSeconds() < 1 || duration.compareTo(DURATION_MAX) > 0) {
      throw CommandException.usage("--duration is out of range: give 1s to 12h");
    }
    if (rate < 10 || rate > 10_000) {
      throw CommandException.usage("--rate is out of range: give 10 to 10000");
    }
    String folder = prefix + UUID.randomUUID().toString().substring(24) + "/";
    String lease = grantLease();
    AtomicBoolean stop = new AtomicBoolean();
    try (Signals signals = Signals.catching(() -> stop.set(true), "INT", "TERM", "HUP")) {
      Workload workload = new Workload(api(), folder, lease, transactions, stop);
      output().note("checking for " + Durations.format(duration) + " with keys under " + folder);
      Report report;
      try (Progress progress = output().progress(workload::progress)) {
        report = workload.run(duration, rate);
      } finally {
        revoke(lease, folder);
      }
      report.print(output());
      return report.status();
    }
  }

  private String grantLease() {
    Json body =
        Json.object()
            .put("ttl", duration.plus(LEASE_MARGIN))
            .put("labels", Map.of("purpose", "lockstep check"));
    return api().call(ApiRequest.post("/v1/leases").body(body)).json().text("id");
  }

  private void revoke(String lease, String folder) {
    try {
      api().call(ApiRequest.delete("/v1/leases/" + lease).retry(ApiRequest.Retry.REPEATABLE));
    } catch (LockstepException e) {
      if (!e.code().equals("lease-expired")) {
        output()
            .warn(
                ("the keys under %s may remain until their lease expires, or you run"
                        + " 'lockstep lease revoke %s': %s")
                    .formatted(folder, lease, Failures.of(e).getMessage()));
      }
    }
  }
}
