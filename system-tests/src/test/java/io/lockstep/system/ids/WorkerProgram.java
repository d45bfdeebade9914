package io.lockstep.system.ids;

import io.lockstep.client.Grant;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.SnowflakeGenerator;
import io.lockstep.client.SnowflakeLayout;
import io.lockstep.client.internal.SimulatedLease;
import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Command.LeaseRevoke;
import io.lockstep.kv.command.Command.LeaseWorkerId;
import io.lockstep.kv.command.RenewalResult.Alive;
import io.lockstep.kv.command.Result.Renewed;
import io.lockstep.kv.command.Result.WorkerLeased;
import io.lockstep.raft.bytes.Bytes;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.Random;

/**
 * A program with a worker number. It uses the client's Snowflake generator, or puts the times of
 * its own wrong clock into ids, within the bounds that the cluster has given it.
 */
final class WorkerProgram {
  private static final Bytes POOL = Bytes.utf8("pool");
  private static final SnowflakeLayout LAYOUT = new SnowflakeLayout(Instant.EPOCH, 3, 12);
  private static final long[] TTLS_MILLIS = {3_000, 15_000, 30_000};

  private final SimulatedCluster cluster;
  private final Random random;
  private final boolean usesGenerator;

  private SnowflakeGenerator generator;
  private WorkerLeased granted;
  private SimulatedLease lease;
  private int knownEpoch;
  private long monotonicMillis;
  private long skewMillis;
  private long lastTimestamp;
  private int cutOffSteps;
  private int pausedSteps;
  private boolean pauseStopsClock;

  WorkerProgram(SimulatedCluster cluster, Random random, boolean usesGenerator) {
    this.cluster = cluster;
    this.random = random;
    this.usesGenerator = usesGenerator;
  }

  /** Lets one step pass, and returns an id if the program can make one. */
  OptionalLong step(long trueMillis) {
    monotonicMillis += pausedSteps > 0 && pauseStopsClock ? 0 : IdRun.STEP_MILLIS;
    // After an outage, some programs find the cluster late, and go on with their old limits.
    if (cluster.isDown && cutOffSteps == 0) {
      cutOffSteps = random.nextBoolean() ? 1 : random.nextInt(1, 100);
    } else if (!cluster.isDown && cutOffSteps > 0) {
      cutOffSteps--;
    }
    if (pausedSteps > 0) {
      pausedSteps--;
      return OptionalLong.empty();
    }
    if (lease != null && cutOffSteps == 0 && lease.isDue()) {
      renew();
    }
    try {
      return usesGenerator ? generatedId() : ownId(trueMillis + skewMillis);
    } catch (LockstepException e) {
      return OptionalLong.empty();
    } finally {
      disturb();
    }
  }

  private void disturb() {
    switch (random.nextInt(150)) {
      case 0 -> {
        pausedSteps = random.nextInt(200);
        // Only the generator also withstands a clock that stands still during a restore.
        pauseStopsClock = usesGenerator && random.nextBoolean();
      }
      case 1, 2 -> skewMillis = random.nextInt(-40, 41) * IdRun.STEP_MILLIS;
      case 3, 4, 5 -> restart(true);
      case 6 -> restart(false);
      case 7 -> {
        // An operator revokes the lease. The program learns that at its next renewal.
        if (usesGenerator && granted != null) {
          revoke(granted);
        }
      }
      default -> {}
    }
  }

  private void restart(boolean returnsNumber) {
    if (returnsNumber && granted != null) {
      revoke(granted);
    }
    generator = null;
    granted = null;
    lease = null;
  }

  private OptionalLong generatedId() {
    if (generator == null) {
      generator = SimulatedLease.generator(LAYOUT, this::nanos, this::leaseNumber);
    }
    return OptionalLong.of(generator.next());
  }

  private OptionalLong ownId(long timestamp) {
    if (lease == null || lease.state() == Grant.State.LOST) {
      leaseNumber();
      lastTimestamp = granted.minTimestampMillis();
    }
    if (lease.state() != Grant.State.HELD
        || timestamp <= lastTimestamp
        || timestamp > lease.maxTimestampMillis()) {
      return OptionalLong.empty();
    }
    lastTimestamp = timestamp;
    return OptionalLong.of(
        (timestamp << LAYOUT.workerBits() | granted.number()) << LAYOUT.counterBits());
  }

  private SimulatedLease leaseNumber() {
    long ttl = TTLS_MILLIS[random.nextInt(TTLS_MILLIS.length)];
    LeaseWorkerId request = new LeaseWorkerId(POOL, LAYOUT.workerBits(), ttl, random.nextLong(), 0);
    if (cutOffSteps > 0 || !(cluster.submit(request).result() instanceof WorkerLeased leased)) {
      throw new LockstepException("pool-exhausted", Outcome.NOT_APPLIED, "No number is free.");
    }
    int epoch = cluster.epoch();
    knownEpoch = epoch;
    granted = leased;
    Json body =
        times(ttl, leased.maxTimestampMillis())
            .put("id", leased.number())
            .put("min_timestamp_ms", leased.minTimestampMillis());
    lease = new SimulatedLease(body, this::nanos, () -> knownEpoch != epoch, () -> revoke(leased));
    return lease;
  }

  private void renew() {
    Renewed renewed = (Renewed) cluster.submit(TestMachine.renew(granted.lease())).result();
    knownEpoch = cluster.epoch();
    if (renewed.results().getFirst() instanceof Alive alive) {
      lease.renewed(times(alive.ttlMillis(), alive.maxTimestampMillis()));
    } else {
      lease.lose();
    }
  }

  private void revoke(WorkerLeased worker) {
    if (cutOffSteps == 0) {
      cluster.submit(new LeaseRevoke(worker.lease()));
    }
  }

  private long nanos() {
    return monotonicMillis * 1_000_000;
  }

  private static Json times(long ttlMillis, long maxTimestampMillis) {
    return Json.object()
        .put("ttl_ms", ttlMillis)
        .put("expires_in_ms", ttlMillis)
        .put("renew_after_ms", ttlMillis / 3)
        .put("max_timestamp_ms", maxTimestampMillis);
  }
}
