package io.lockstep.ops.node;

import io.lockstep.raft.Outcome;
import io.lockstep.raft.node.Loop;
import io.lockstep.raft.node.RaftHandle;
import io.lockstep.raft.node.ReadCompletion;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Repeats a linearizable read until one succeeds, and the cluster has its level and quota. */
final class ReadinessProbe implements ReadCompletion {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final RaftHandle<?> raft;
  private final BooleanSupplier isSettingUp;
  private final Loop loop;
  private final CountDownLatch ready;

  ReadinessProbe(RaftHandle<?> raft, BooleanSupplier isSettingUp, Loop loop, CountDownLatch ready) {
    this.raft = raft;
    this.isSettingUp = isSettingUp;
    this.loop = loop;
    this.ready = ready;
  }

  void begin() {
    raft.read(this);
  }

  @Override
  public void current(long index) {
    if (isSettingUp.getAsBoolean()) {
      loop.executeAfter(RETRY_NANOS, this::begin);
    } else {
      ready.countDown();
    }
  }

  @Override
  public void failed(Outcome outcome) {
    loop.executeAfter(RETRY_NANOS, this::begin);
  }
}
