package io.lockstep.raft.peer;

import io.lockstep.raft.NodeId;
import io.lockstep.raft.PredecessorMember;
import io.lockstep.raft.identity.ClusterId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The members of a replaced cluster that have recently tried to connect (ADR 40). Such a node dials
 * again at least once a second, for as long as it runs. Only the event loop records; any thread may
 * call {@link #current}.
 */
final class PredecessorSightings {
  /** How long a node is reported after its last attempt. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** This many failed handshakes in a row tell a node from a port scan or a single mistake. */
  private static final int FAILURES_MIN = 5;

  /** The longest time between two failed handshakes in a row. */
  private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanoTime;

  // Two lists, so that unauthenticated connections cannot push out a known node.
  private volatile List<Sighting> identified = List.of();
  private volatile List<Sighting> unidentified = List.of();

  /** {@code missing} is the number of further attempts before the node is reported. */
  private record Sighting(PredecessorMember member, long atNanos, int missing) {
    boolean hasEnded(long nowNanos) {
      return nowNanos - atNanos > (missing == 0 ? REPORT_NANOS : GAP_NANOS);
    }
  }

  PredecessorSightings(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Records a node that has said who it is. */
  void recordHello(String host, NodeId node, ClusterId cluster) {
    identified =
        with(identified, new PredecessorMember(withoutScope(host), node, cluster.text()), 1);
  }

  /** Records a connection that ended before its hello, because of TLS. */
  void recordFailedHandshake(String host) {
    unidentified =
        with(unidentified, PredecessorMember.unidentified(withoutScope(host)), FAILURES_MIN);
  }

  private List<Sighting> with(List<Sighting> before, PredecessorMember member, int attemptsMin) {
    long now = nanoTime.getAsLong();
    int missing = attemptsMin;
    List<Sighting> after = new ArrayList<>();
    for (Sighting sighting : before) {
      if (sighting.hasEnded(now)) {
        continue;
      }
      if (sighting.member().isSameAs(member)) {
        missing = sighting.missing();
      } else {
        after.add(sighting);
      }
    }
    if (after.size() < PredecessorMember.COUNT_MAX) {
      after.add(new Sighting(member, now, Math.max(0, missing - 1)));
    }
    return List.copyOf(after);
  }

  /** Removes the network interface from an address such as {@code fe80::1%eth0}. */
  private static String withoutScope(String host) {
    return host.replaceFirst("%.*", "");
  }

  /** The nodes to report, the identified ones first. */
  List<PredecessorMember> current() {
    long now = nanoTime.getAsLong();
    return Stream.concat(identified.stream(), unidentified.stream())
        .filter(sighting -> sighting.missing() == 0 && !sighting.hasEnded(now))
        .map(Sighting::member)
        .limit(PredecessorMember.COUNT_MAX)
        .toList();
  }
}
