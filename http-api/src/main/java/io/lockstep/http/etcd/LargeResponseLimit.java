package io.lockstep.http.etcd;

import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that large responses of etcd's API use on a node. A response keeps its values
 * in memory until the client has read them, even if the keys have newer values by then.
 * Thread-safe.
 */
public final class LargeResponseLimit {
  private static final long BYTES_MIN = 64 << 20;

  /**
   * The number of threads that read large ranges. It is small so that they do not take CPU time
   * away from the event loops.
   */
  private static final int WORKERS = 2;

  private final WorkerExecutor workers;
  private final long bytesMax = Math.max(BYTES_MIN, Runtime.getRuntime().maxMemory() / 4);
  private final AtomicLong bytes = new AtomicLong();

  public LargeResponseLimit(Vertx vertx) {
    this.workers = vertx.createSharedWorkerExecutor("etcd-ranges", WORKERS);
  }

  /** The threads that read large ranges. */
  WorkerExecutor workers() {
    return workers;
  }

  /** Reserves memory for a response. Returns false if there is not enough. */
  boolean reserve(long wanted) {
    if (bytes.addAndGet(wanted) <= bytesMax) {
      return true;
    }
    bytes.addAndGet(-wanted);
    return false;
  }

  void release(long taken) {
    bytes.addAndGet(-taken);
  }
}
