package io.lockstep.raft.sim;

import io.lockstep.raft.RaftOptions;
import java.time.Duration;

/** Lets a test skip months. A leader's cluster time counts a pause of up to one heartbeat. */
public final class SlowTiming {
  private SlowTiming() {}

  /** Returns options whose cluster time counts a pause of this length in full. */
  public static RaftOptions options(Duration pause) {
    long heartbeatMillis = pause.plusMinutes(1).toMillis();
    RaftOptions usual = RaftOptions.LAN;
    return new RaftOptions(
        heartbeatMillis,
        5 * heartbeatMillis,
        10 * heartbeatMillis,
        usual.appendBytesMax(),
        usual.inflightMessagesMax(),
        usual.inflightBytesMax(),
        usual.tailBytesMax(),
        usual.applyBytesMax(),
        usual.requestsInflightMax(),
        usual.idleStampMillis());
  }
}
