package io.lockstep.bench;

import io.lockstep.bench.load.ShardTimes;
import io.lockstep.client.Lockstep;
import io.lockstep.client.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The workers of one group. Each has its own Java client, and tasks that wait for their interrupt.
 */
final class ShardWorkers implements AutoCloseable {
  private static final long TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final String group;
  private final int shards;
  private final ShardTimes times;
  private final List<Lockstep> clients = new ArrayList<>();
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
  private final long origin = System.nanoTime();
  private int joined;

  /** The time until each worker ran the tasks of its share, and the gaps of the moved shards. */
  record Rebalance(long nanos, Histogram gaps) {}

  /** Connects the clients, in turn to each node. */
  ShardWorkers(List<Integer> ports, String group, int shards, int workersMax) {
    this.group = group;
    this.shards = shards;
    times = new ShardTimes(shards, workersMax);
    for (int i = 0; i < workersMax; i++) {
      clients.add(
          Lockstep.builder()
              .endpoints(List.of("http://127.0.0.1:" + ports.get(i % ports.size())))
              .build());
      clients.getLast().kv().put("bench/connected", group);
    }
  }

  /** Starts more workers at once, and waits until the group is balanced. */
  Rebalance join(int workers) throws InterruptedException {
    long start = now();
    for (int i = 0; i < workers; i++) {
      int worker = joined++;
      Thread.ofPlatform().daemon().start(() -> run(worker));
    }
    while (!times.isBalanced(joined)) {
      if (failure.get() != null || now() - start > TIMEOUT_NANOS) {
        throw new IllegalStateException(
            "the group " + group + " did not become balanced", failure.get());
      }
      Thread.sleep(10);
    }
    return new Rebalance(times.lastStartNanos() - start, times.takeGaps());
  }

  private void run(int worker) {
    try {
      clients
          .get(worker)
          .shards(group, shards)
          .threadFactory(Thread.ofVirtual().factory())
          .run(shard -> work(worker, shard));
    } catch (InterruptedException | RuntimeException e) {
      failure.set(e);
    }
  }

  private void work(int worker, Shard shard) throws InterruptedException {
    times.started(worker, shard.number(), now());
    try {
      new CountDownLatch(1).await();
    } finally {
      times.stopped(worker, shard.number(), now());
    }
  }

  private long now() {
    return System.nanoTime() - origin;
  }

  @Override
  public void close() {
    clients.forEach(Lockstep::close);
  }
}
