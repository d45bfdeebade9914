package io.lockstep.bench.compare;

import io.lockstep.bench.MeasurementOptions;
import io.lockstep.bench.compare.OperationLoop.Plan;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;

/**
 * The program that measures the puts of a {@link JraftGroup}. The peers and their clients run in
 * this process, with no HTTP and no network between clients and leader. Each line of its input has
 * the clients and the seconds of one measurement.
 */
final class JraftPuts {
  /** Marks the lines with results, because the library prints lines too. */
  static final String RESULT_PREFIX = "result: ";

  private JraftPuts() {}

  /** The argument is the data directory. Ends when its input ends. */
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
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] fields = line.split(" ", -1);
      Measurement result =
          repeatPuts(vertx, group, Integer.parseInt(fields[0]), Integer.parseInt(fields[1]));
      IO.println(RESULT_PREFIX + result.toLine());
    }
    Runtime.getRuntime().halt(0);
  }

  private static Measurement repeatPuts(Vertx vertx, JraftGroup group, int clients, int seconds) {
    Context loop = vertx.getOrCreateContext();
    Plan<Context> plan = new Plan<>(Collections.nCopies(clients, loop), group::put, 0, 0, seconds);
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
