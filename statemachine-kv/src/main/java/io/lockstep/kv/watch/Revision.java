package io.lockstep.kv.watch;

import io.lockstep.kv.command.Stamp;
import io.lockstep.kv.map.Digest;
import java.util.List;

/**
 * One revision of the state.
 *
 * @param clusterTimeMillis the cluster time at which it was created
 * @param stamp its wall-clock time and its author
 * @param events the changes of this revision. There are none in the first revision of a cluster, in
 *     a revision to which the cluster was raised, and in a compacted revision of grants or counters
 * @param weightBefore for the history's own use, like {@code nominalBefore}
 */
public record Revision(
    long number,
    long clusterTimeMillis,
    Stamp stamp,
    List<Event> events,
    long weightBefore,
    long nominalBefore)
    implements StoredRevision {
  public Revision {
    events = List.copyOf(events);
  }

  @Override
  public int changes() {
    return events.size();
  }

  @Override
  public Revision unpacked() {
    return this;
  }

  Revision withWeightBefore(long weight) {
    return new Revision(number, clusterTimeMillis, stamp, events, weight, nominalBefore);
  }

  long digest() {
    Digest digest = stamp.addTo(new Digest(number).add(clusterTimeMillis));
    for (Event event : events) {
      digest.add(event.digest());
    }
    return digest.value();
  }
}
