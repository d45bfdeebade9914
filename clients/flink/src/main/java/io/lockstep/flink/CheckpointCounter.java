package io.lockstep.flink;

import io.lockstep.client.KeyValues;
import io.lockstep.client.LockstepException;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.util.concurrent.FutureUtils;

/** Issues the checkpoint ids of a job. The key has the last id, and is absent before the first. */
record CheckpointCounter(KeyValues guardedKeys, String key) implements CheckpointIDCounter {
  @Override
  public void start() {}

  @Override
  public long getAndIncrement() {
    return guardedKeys.add(key, 1);
  }

  @Override
  public long get() {
    return guardedKeys.get(key).map(last -> Long.parseLong(last.text())).orElse(0L) + 1;
  }

  @Override
  public void setCount(long next) {
    guardedKeys.put(key, Long.toString(next - 1));
  }

  @Override
  public CompletableFuture<Void> shutdown(JobStatus status) {
    try {
      if (status.isGloballyTerminalState()) {
        guardedKeys.delete(key);
      }
      return FutureUtils.completedVoidFuture();
    } catch (LockstepException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
