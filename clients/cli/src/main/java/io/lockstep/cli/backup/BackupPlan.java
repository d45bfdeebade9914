package io.lockstep.cli.backup;

import java.time.Duration;
import java.time.Instant;

/**
 * The options of {@code backup run} that all its parts share.
 *
 * @param name the name of the schedule
 * @param ttl the time after which another scheduler may take over from a silent one
 */
record BackupPlan(String name, Duration every, Duration ttl) {
  /** The start of the period that contains this time. Periods count from 1970. */
  Instant periodOf(Instant time) {
    long millis = time.toEpochMilli();
    return Instant.ofEpochMilli(millis - Math.floorMod(millis, every.toMillis()));
  }

  Duration untilNextPeriod(Instant time) {
    return Duration.between(time, periodOf(time).plus(every));
  }
}
