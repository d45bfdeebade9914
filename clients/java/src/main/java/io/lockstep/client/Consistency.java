package io.lockstep.client;

import io.lockstep.client.internal.RequestOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The state that a read may see. Do not implement this interface. */
public interface Consistency {
  /** The read sees every write that completed before it began. This is the default. */
  static Consistency linearizable() {
    return RequestOption.parameter("consistency", "linearizable");
  }

  /** The read sees the state of one node, of any age. It also works without a leader. */
  static Consistency stale() {
    return RequestOption.parameter("consistency", "stale");
  }

  /** The read sees the state of one node, at this revision or a later one. */
  static Consistency minRevision(long revision) {
    return RequestOption.parameter("min_revision", revision);
  }

  /** The read sees a state that was current at some moment within this time. */
  static Consistency maxStaleness(Duration age) {
    return RequestOption.parameter("max_staleness", age);
  }

  /** The read sees a past state. If the history no longer has it, the code is {@code compacted}. */
  static Consistency atRevision(long revision) {
    return RequestOption.parameter("at_revision", revision);
  }

  /** As {@link #atRevision}, for the last revision at or before this time. */
  static Consistency atTime(Instant time) {
    return RequestOption.parameter("at_time", time.truncatedTo(ChronoUnit.MILLIS));
  }

  /** As {@link #atTime}, for a time this long before now on the node's clock. */
  static Consistency ago(Duration age) {
    return RequestOption.parameter("at_time", age);
  }
}
