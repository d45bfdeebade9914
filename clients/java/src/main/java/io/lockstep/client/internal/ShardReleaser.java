package io.lockstep.client.internal;

import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Releases the shards of one lease. Each request takes all that are ready, up to its limit. */
final class ShardReleaser {
  private static final int BATCH_MAX = 1_000;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final WorkerLease lease;
  private final Consumer<LockstepException> onRefusal;
  private final BlockingQueue<Json> ready = new LinkedBlockingQueue<>();

  ShardReleaser(WorkerLease lease, Consumer<LockstepException> onRefusal) {
    this.lease = lease;
    this.onRefusal = onRefusal;
  }

  /** Returns the thread, whose interrupt ends the releases. */
  Thread start(SpareThreads spares) {
    return spares.run("shard-releases", this::run);
  }

  void add(int number, long token) {
    ready.add(Json.object().put("shard", number).put("token", token));
  }

  private void run() {
    try {
      while (true) {
        List<Json> batch = new ArrayList<>(List.of(ready.take()));
        ready.drainTo(batch, BATCH_MAX - 1);
        send(batch);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (LockstepException e) {
      onRefusal.accept(e);
    }
  }

  private void send(List<Json> batch) throws InterruptedException {
    try {
      Request release = lease.post("release", Json.object().put("shards", batch));
      lease.api.callInterruptibly(release.asRelease());
    } catch (LockstepException e) {
      if (!lease.api.cleanups.canSucceedLater(e) && e.status() < 500) {
        throw e;
      }
      ready.addAll(batch);
      lease.api.pause(RETRY_PAUSE);
    }
  }
}
