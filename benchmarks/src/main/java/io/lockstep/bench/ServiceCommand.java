package io.lockstep.bench;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs one scenario on running nodes, and prints one line with the result. */
@Command(
    name = "service",
    mixinStandardHelpOptions = true,
    description = "Measures locks, watches and leases.")
public final class ServiceCommand implements Callable<Integer> {
  /** The scenarios. */
  private enum Scenario {
    LOCKS,
    ONE_LOCK,
    WATCHES,
    RENEWALS,
    /** Many leases that expire at the same moment. */
    ENDS
  }

  @Spec private @Nullable CommandSpec spec;

  @Mixin private MeasurementOptions measurement = new MeasurementOptions();

  @Option(names = "--scenario", required = true, description = "${COMPLETION-CANDIDATES}")
  private Scenario scenario = Scenario.LOCKS;

  @Option(names = "--clients", defaultValue = "64", description = "clients that acquire locks")
  private int clients = 64;

  @Option(names = "--watchers", defaultValue = "1000", description = "watches of the written key")
  private int watchers = 1_000;

  @Option(names = "--others", defaultValue = "0", description = "watches of other keys")
  private int others;

  @Option(
      names = "--rate",
      defaultValue = "60",
      description = "writes per second to the watched key")
  private int rate = 60;

  @Option(names = "--leases", defaultValue = "50000", description = "number of leases")
  private int leases = 50_000;

  @Option(names = "--every", defaultValue = "5", description = "seconds between renewals")
  private int every = 5;

  @Option(names = "--end-in", defaultValue = "60", description = "seconds until all leases expire")
  private int endIn = 60;

  @Option(names = "--bulk", defaultValue = "1", description = "leases in one request")
  private int bulk = 1;

  public static void main(String[] arguments) {
    MeasurementOptions.main(new ServiceCommand(), arguments);
  }

  @Override
  public Integer call() throws Exception {
    Vertx vertx = MeasurementOptions.vertx();
    try {
      Future<String> result =
          Future.future(
              promise ->
                  vertx.getOrCreateContext().runOnContext(on -> run(vertx).onComplete(promise)));
      print(result.toCompletionStage().toCompletableFuture().get());
      return 0;
    } finally {
      vertx.close();
    }
  }

  private Future<String> run(Vertx vertx) {
    ConnectionOpener opener =
        new ConnectionOpener(vertx, measurement.connections(), measurement.nodes());
    int warmup = measurement.warmup();
    int seconds = measurement.seconds();
    return switch (scenario) {
      case LOCKS -> LockCycles.run(vertx, opener, clients, false, warmup, seconds);
      case ONE_LOCK -> LockCycles.run(vertx, opener, clients, true, warmup, seconds);
      case WATCHES ->
          WatchFanOut.run(
              vertx, opener, new WatchFanOut.Plan(watchers, others, rate, warmup, seconds));
      case RENEWALS ->
          LeaseRenewals.run(
              vertx,
              opener,
              new LeaseRenewals.Plan(leases, every, bulk, warmup, seconds),
              () -> print("all leases are created"));
      case ENDS -> LeaseExpirations.run(vertx, opener, leases, endIn);
    };
  }

  private void print(String line) {
    java.io.PrintWriter out = java.util.Objects.requireNonNull(spec).commandLine().getOut();
    out.println(line);
    out.flush();
  }
}
