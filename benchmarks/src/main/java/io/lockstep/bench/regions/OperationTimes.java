package io.lockstep.bench.regions;

import io.lockstep.bench.client.ClusterClient;
import io.lockstep.bench.client.JavaLibrary;
import io.lockstep.bench.cluster.RunningCluster;
import io.lockstep.bench.cluster.RunningCluster.Clients;
import io.lockstep.bench.load.BlockingWork;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Times operations whose clients all use one node of an otherwise idle cluster.
 *
 * @param handOvers the number of hand-overs in a measurement
 */
record OperationTimes(RunningCluster running, int node, int handOvers) {
  private static final int REQUESTS = 5;
  private static final long TIMEOUT_SECONDS = 60;

  Duration of(Operation operation) {
    String lock = "regions-" + operation + "-" + node;
    return switch (operation) {
      case PUT -> median(ClusterClient::put);
      case GET -> median(ClusterClient::get);
      case LIBRARY_LOCK -> handOverByLibrary(lock);
      case HTTP_LOCK -> handOverByHttp(lock);
    };
  }

  private Duration median(Function<ClusterClient, Future<Void>> request) {
    List<Duration> times = new ArrayList<>();
    try (Clients clients = connect(1)) {
      while (times.size() < REQUESTS) {
        times.add(running.await(() -> time(() -> request.apply(clients.all.getFirst()))));
      }
    }
    Collections.sort(times);
    return times.get(REQUESTS / 2);
  }

  private static Future<Duration> time(Supplier<Future<Void>> request) {
    long begin = System.nanoTime();
    return limited(request.get()).map(done -> Duration.ofNanos(System.nanoTime() - begin));
  }

  /** Each waiter has its own client, because a library can pass a lock between its threads. */
  private Duration handOverByLibrary(String lock) {
    List<JavaLibrary> libraries = new ArrayList<>();
    List<Integer> port = List.of(running.cluster.clientPort(node));
    ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    Function<BlockingWork, Future<Void>> start =
        work -> BlockingWork.start(threads, running.vertx.getOrCreateContext(), work);
    try {
      while (libraries.size() < HandOvers.WAITERS) {
        libraries.add(running.cluster.library().connect(port, null));
      }
      return handOver(libraries.stream().map(library -> library.cycles().of(lock)).toList(), start);
    } finally {
      // The end of a session takes round trips, so the clients close side by side.
      running.await(
          () -> Future.join(libraries.stream().map(each -> start.apply(each::close)).toList()));
      threads.shutdown();
    }
  }

  private Duration handOverByHttp(String lock) {
    try (Clients clients = connect(HandOvers.WAITERS)) {
      return handOver(clients.all, client -> client.lockWithLease(lock));
    }
  }

  private <W> Duration handOver(List<W> waiters, Function<W, Future<Void>> cycle) {
    List<Supplier<Future<Void>>> cycles = new ArrayList<>();
    waiters.forEach(waiter -> cycles.add(() -> limited(cycle.apply(waiter))));
    return running.await(() -> HandOvers.mean(cycles, handOvers, System::nanoTime));
  }

  private Clients connect(int count) {
    return running.connect(count, RunningCluster.VALUE_BYTES, List.of(node));
  }

  private static Future<Void> limited(Future<Void> operation) {
    return operation.timeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
