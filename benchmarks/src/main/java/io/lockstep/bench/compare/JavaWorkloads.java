package io.lockstep.bench.compare;

import io.lockstep.bench.cluster.Cluster;
import io.lockstep.bench.cluster.EtcdCluster;
import io.lockstep.bench.cluster.LockstepCluster;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.load.Measurement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAccumulator;
import org.jspecify.annotations.Nullable;

/**
 * The workloads of a product's Java library. One process serves them all, so that they share its
 * warm-up. A version of Lockstep gets the library of that version.
 */
final class JavaWorkloads implements Workloads, AutoCloseable {
  /** Among thousands of threads, each needs a longer turn for more than a few calls. */
  private static final int VIRTUAL_TIME_FACTOR = 2;

  private static final Duration SOCKET_COUNT_PERIOD = Duration.ofMillis(250);

  private final RunningCluster running;
  private final Progress progress;
  private @Nullable LibraryProcess process;

  JavaWorkloads(RunningCluster running, Progress progress) {
    this.running = running;
    this.progress = progress;
  }

  @Override
  public String column() {
    Cluster cluster = running.cluster;
    return cluster instanceof EtcdCluster ? GrpcWorkloads.column(cluster) : cluster.product();
  }

  @Override
  public RunningCluster running() {
    return running;
  }

  @Override
  public Workload create(Work work) {
    return switch (work) {
      case JAVA_LOCK_1 -> workload("lock 1 1");
      case JAVA_LOCKS_4 -> workload("lock 4 4");
      case JAVA_LOCKS_16 -> workload("lock 16 16");
      case JAVA_LOCKS -> workload("lock 64 64");
      case JAVA_LOCKS_256 -> workload("lock 256 256");
      case JAVA_CLIENTS -> workload("clients 64");
      case JAVA_ONE_LOCK_4 -> workload("lock 4 1");
      case JAVA_ONE_LOCK -> workload("lock 16 1");
      case JAVA_ONE_LOCK_256 -> workload("lock 256 1");
      case JAVA_VIRTUAL -> countingSockets("virtual 5000");
      default -> throw new IllegalArgumentException(work + " is no work of a Java library");
    };
  }

  private Workload workload(String work) {
    LibraryProcess library = process();
    return new Workload(seconds -> library.turn(work, seconds), () -> disconnect(library));
  }

  /** At its end, the workload prints the greatest number of sockets that it has counted. */
  private Workload countingSockets(String work) {
    LibraryProcess library = process();
    LongAccumulator greatest = new LongAccumulator(Math::max, 0);
    return new Workload(
        seconds -> {
          long timer =
              running.vertx.setPeriodic(
                  SOCKET_COUNT_PERIOD.toMillis(), _ -> greatest.accumulate(library.sockets()));
          try {
            return library.turn(work, seconds * VIRTUAL_TIME_FACTOR);
          } finally {
            running.vertx.cancelTimer(timer);
          }
        },
        () -> {
          progress.note("Most sockets of the client's process; " + column() + ": " + greatest);
          disconnect(library);
        });
  }

  private static void disconnect(LibraryProcess library) {
    if (library.isAlive()) {
      Measurement _ = library.turn("disconnect", 0);
    }
  }

  private LibraryProcess process() {
    if (process == null || !process.isAlive()) {
      Cluster cluster = running.cluster;
      try {
        Path home = cluster instanceof LockstepCluster lockstep ? lockstep.home() : null;
        process =
            new LibraryProcess(
                JavaLibraries.program(home, cluster.certificates()),
                cluster.library().name(),
                running,
                cluster.libraryPorts());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return process;
  }

  @Override
  public void close() {
    if (process != null) {
      process.close();
    }
  }
}
