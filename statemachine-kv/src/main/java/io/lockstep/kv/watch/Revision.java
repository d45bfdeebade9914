package io.lockstep.kv.watch;

import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.map.Digest;
import java.util.List;

/**
 * One revision of the state.
 *
 * @param clusterTimeMillis the cluster time at which it was created
 * @param stamp its wall-clock time and its author
 * @param events the changes of this revision; empty only in the first revision of a cluster, and in
 *     a revision to which the cluster was raised
 * @param weightSum the running total of the bytes that this revision and all earlier ones count
 *     against the quota. In a log that was read from a snapshot, the sum begins with the oldest
 *     revision of the snapshot
 */
public record Revision(
    long number, long clusterTimeMillis, Stamp stamp, List<Event> events, long weightSum) {
  public Revision {
    events = List.copyOf(events);
  }

  long digest() {
    Digest digest = stamp.addTo(new Digest(number).add(clusterTimeMillis));
    for (Event event : events) {
      digest.add(event.digest());
    }
    return digest.value();
  }
}
