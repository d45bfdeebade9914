package io.lockstep.client;

import java.time.Instant;
import java.util.Objects;

/**
 * The bits of a Snowflake id, from the highest: a zero, the milliseconds since the epoch, the
 * worker number and a counter. The time gets the bits that the others leave.
 *
 * @param epoch the time 0. Choose one in the past, and never change it for a pool
 * @param workerBits 1 to 16
 * @param counterBits 1 or more, and at most 24 together with {@code workerBits}
 */
public record SnowflakeLayout(Instant epoch, int workerBits, int counterBits) {
  /** Throws IllegalArgumentException if a count of bits is out of range. */
  public SnowflakeLayout {
    Objects.requireNonNull(epoch, "epoch");
    if (workerBits < 1 || workerBits > 16 || counterBits < 1 || counterBits > 24 - workerBits) {
      throw new IllegalArgumentException(
          "Give 1 to 16 bits to the worker, 1 or more to the counter, and at most 24 to both.");
    }
  }

  /** Returns the layout for 69 years, 1,024 workers, and 4,096 ids of each in a millisecond. */
  public static SnowflakeLayout twitter(Instant epoch) {
    return new SnowflakeLayout(epoch, 10, 12);
  }

  /** Returns the time in an id. */
  public Instant timeOf(long id) {
    return Instant.ofEpochMilli(epoch.toEpochMilli() + (id >>> (workerBits + counterBits)));
  }

  /** Returns the worker number in an id. */
  public int workerOf(long id) {
    return (int) (id >>> counterBits) & ((1 << workerBits) - 1);
  }
}
