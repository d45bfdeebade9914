package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.ShardGroup;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Joins a group of shards, and joins it again after each loss of the lease. */
final class ShardWorker {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  private final ShardGroupRequest group;
  private final ShardClient client;
  private final ShardGroup.Task task;
  private final SpareThreads spares;

  ShardWorker(ShardGroupRequest group, ShardGroup.Task task) {
    this.group = group;
    this.client = group.client();
    this.task = task;
    this.spares = new SpareThreads(client.api.threads);
  }

  void run() throws InterruptedException {
    try (spares) {
      serve();
    }
  }

  private void serve() throws InterruptedException {
    WorkerLease lease = join(group.count());
    while (true) {
      long joinedAt = System.nanoTime();
      client.run(new ShardLoop(lease, client.watches, spares, group, task));
      client.requireOpen();
      group.retryListener().accept(lease.timer.lostError());
      // Each join moves shards, so a worker that loses every lease at once must not spin.
      client.api.pause(RETRY_PAUSE.minusNanos(System.nanoTime() - joinedAt));
      lease = rejoin(lease.count);
    }
  }

  /** Follows a resize that the worker has missed, and creates the group again if it is gone. */
  private WorkerLease rejoin(int lastCount) throws InterruptedException {
    for (boolean exists = true; ; exists = !exists) {
      try {
        return join(exists ? null : lastCount);
      } catch (LockstepException e) {
        if (!e.code().equals(exists ? "group-not-found" : "count-differs")) {
          throw e;
        }
      }
    }
  }

  private WorkerLease join(@Nullable Integer count) throws InterruptedException {
    GrantRequest request = count == null ? group.request() : group.request().with("count", count);
    Set<String> reported = new HashSet<>();
    Duration outageMax = Duration.ZERO;
    while (true) {
      client.requireOpen();
      try {
        spares.fill(2); // A worker that joins and cannot follow its shards disturbs the others.
        return new WorkerLease(
            client.grants.leases, request, client.grants.send(request, outageMax));
      } catch (LockstepException e) {
        requireRetryable(e);
        if (reported.add(e.code())) {
          client.api.log.warn(request.subject() + " cannot join yet. " + e.getMessage());
          group.retryListener().accept(e);
        }
        // One call lasts for the rest of an outage, because each failed one may need a clean-up.
        outageMax = Failures.isTemporary(e) ? GrantClient.FOREVER : Duration.ZERO;
        client.api.pause(RETRY_PAUSE);
      }
    }
  }

  private void requireRetryable(LockstepException failure) throws InterruptedException {
    String code = failure.code();
    if (code.equals("interrupted") && Thread.interrupted()) {
      throw new InterruptedException(group.request().subject() + " was interrupted.");
    } else if (!code.equals("worker-exists")
        && !Failures.isTemporary(failure)
        && !LeaseClient.hasEnded(failure)) {
      throw failure;
    }
  }
}
