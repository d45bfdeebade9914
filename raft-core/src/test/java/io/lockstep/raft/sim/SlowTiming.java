package io.lockstep.raft.sim;

import io.lockstep.raft.RaftOptions;
import io.lockstep.testing.RecordCopy;
import java.time.Duration;

/** Lets a test skip months. A leader's cluster time counts a pause of up to one heartbeat. */
public final class SlowTiming {
  private SlowTiming() {}

  /** Returns options whose cluster time counts a pause of this length in full. */
  public static RaftOptions options(Duration pause) {
    long heartbeatMillis = pause.plusMinutes(1).toMillis();
    return RecordCopy.of(RaftOptions.LAN)
        .with(RaftOptions::heartbeatMillis, heartbeatMillis)
        .with(RaftOptions::electionTimeoutMillisMin, 5 * heartbeatMillis)
        .with(RaftOptions::electionTimeoutMillisMax, 10 * heartbeatMillis)
        .build();
  }
}
