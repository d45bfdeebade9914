package io.lockstep.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import io.lockstep.client.Shard;
import io.lockstep.client.ShardGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The task of the driver's command {@code shards}. */
final class JavaDriverShards implements ShardGroup.Task {
  private final JavaDriverClient client;
  private final JsonNode command;
  private final CountDownLatch workFinished;
  private final AtomicBoolean fails;

  JavaDriverShards(JavaDriverClient client, JsonNode command, CountDownLatch workFinished) {
    this.client = client;
    this.command = command;
    this.workFinished = workFinished;
    this.fails = new AtomicBoolean(command.path("fail_first").asBoolean());
  }

  @Override
  public void run(Shard shard) {
    report("shard_started", shard);
    try {
      if (fails.getAndSet(false)) {
        throw new IllegalStateException("the scenario asks for this failure");
      }
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      report("shard_interrupted", shard);
      stopSlowly();
    } finally {
      report("shard_stopped", shard);
    }
  }

  /** The client must wait also for a task that ignores its interrupts. */
  private void stopSlowly() {
    while (command.path("hold").asBoolean() && workFinished.getCount() > 0) {
      try {
        workFinished.await();
      } catch (InterruptedException ignored) {
        // After a loss, further interrupts follow.
      }
    }
    new CompletableFuture<Boolean>()
        .completeOnTimeout(true, command.path("stop_ms").asLong(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void report(String type, Shard shard) {
    client.report(
        JavaDriverClient.event(command.required("handle").asText(), type)
            .put("shard", shard.number())
            .put("token", shard.token())
            .put("lease", shard.leaseId()));
  }
}
