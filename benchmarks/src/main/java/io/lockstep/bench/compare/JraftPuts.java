package io.lockstep.bench.compare;

import io.lockstep.bench.MeasurementOptions;
import io.lockstep.bench.compare.OperationLoop.Plan;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the puts of a {@link JraftGroup}. The peers and their clients run in a new process, with
 * no HTTP and no network between clients and leader.
 */
final class JraftPuts {
  static final String PRODUCT = "SOFAJRaft";

  /** The works that are measured, with the number of their clients. */
  static final Map<Work, Integer> CLIENTS =
      Collections.unmodifiableMap(new EnumMap<>(Map.of(Work.PUT, 64, Work.PUT_256, 256)));

  private static final int WARMUP_SECONDS = 3;
  private static final String SEPARATOR = "\t";

  private JraftPuts() {}

  /** Starts the process, and returns its results. */
  static Map<Work, Figure> measure(Path data, int warmupSeconds, int seconds) throws IOException {
    Path directory = Files.createTempDirectory(data, "bench");
    try {
      List<String> lines =
          Commands.run(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-Xmx2g",
              "--add-opens=java.base/java.lang=ALL-UNNAMED",
              "--add-opens=java.base/java.util=ALL-UNNAMED",
              "--add-opens=java.base/java.nio=ALL-UNNAMED",
              "-cp",
              System.getProperty("java.class.path"),
              JraftPuts.class.getName(),
              directory.toString(),
              Integer.toString(warmupSeconds),
              Integer.toString(seconds));
      Map<Work, Figure> figures = new EnumMap<>(Work.class);
      for (String line : lines) {
        String[] fields = line.split(SEPARATOR, -1);
        if (fields[0].equals(PRODUCT)) { // the library prints lines too
          figures.put(
              Work.valueOf(fields[1]), new Figure(Double.parseDouble(fields[2]), fields[3]));
        }
      }
      return figures;
    } finally {
      RunningCluster.delete(directory);
    }
  }

  /** The arguments are the data directory, the seconds of the warm-up, and those of each work. */
  @SuppressWarnings("SystemOut") // the output goes to the process that has started this one
  static void main(String[] arguments) throws IOException {
    // The library's threads would keep the process alive after a failure.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              thread.getThreadGroup().uncaughtException(thread, failure);
              Runtime.getRuntime().halt(1);
            });
    JraftGroup group = JraftGroup.start(Path.of(arguments[0]));
    Vertx vertx = MeasurementOptions.vertx();
    repeatPuts(vertx, group, 64, Integer.parseInt(arguments[1]), 1);
    CLIENTS.forEach(
        (work, clients) -> {
          Figure figure =
              Figure.perSecond(
                  repeatPuts(
                      vertx, group, clients, WARMUP_SECONDS, Integer.parseInt(arguments[2])));
          System.out.println(
              String.join(
                  SEPARATOR,
                  PRODUCT,
                  work.name(),
                  Double.toString(figure.value()),
                  figure.details()));
        });
    Runtime.getRuntime().halt(0);
  }

  private static Measurement repeatPuts(
      Vertx vertx, JraftGroup group, int clients, int warmupSeconds, int seconds) {
    Context loop = vertx.getOrCreateContext();
    Plan<Context> plan =
        new Plan<>(Collections.nCopies(clients, loop), group::put, 0, warmupSeconds, seconds);
    return Future.<Measurement>future(
            result ->
                loop.runOnContext(
                    ignored ->
                        OperationLoop.run(vertx, plan, JraftPuts::cpuMicros).onComplete(result)))
        .await();
  }

  private static long cpuMicros() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos() / 1_000;
  }
}
