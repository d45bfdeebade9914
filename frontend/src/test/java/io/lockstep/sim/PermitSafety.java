package io.lockstep.sim;

import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Checks that the holders that may rely on their permits at the same time, by the holder's rule,
 * never have more permits than the semaphore.
 */
final class PermitSafety {
  private final Map<String, List<Permitted>> grants = new TreeMap<>();

  private record Permitted(Hold hold, int permits, int limit) {}

  /** A client was granted permits. */
  void granted(Hold hold, int permits, int limit) {
    grants
        .computeIfAbsent(hold.lock, name -> new ArrayList<>())
        .add(new Permitted(hold, permits, limit));
  }

  List<Hold> holds() {
    return grants.values().stream().flatMap(List::stream).map(Permitted::hold).toList();
  }

  /** Throws {@link Violation} if too many permits were in use at the same time. */
  void check() {
    grants.values().forEach(PermitSafety::check);
  }

  private static void check(List<Permitted> ofSemaphore) {
    List<Permitted> byTime = new ArrayList<>(ofSemaphore);
    byTime.sort(Comparator.comparingLong(permitted -> permitted.hold().grant().grantedAt()));
    PriorityQueue<Permitted> held =
        new PriorityQueue<>(Comparator.comparingLong(permitted -> permitted.hold().safeUntil()));
    long sum = 0;
    for (Permitted permitted : byTime) {
      long from = permitted.hold().grant().grantedAt();
      while (!held.isEmpty() && held.peek().hold().safeUntil() <= from) {
        sum -= held.remove().permits();
      }
      if (permitted.hold().safeUntil() > from) {
        held.add(permitted);
        sum += permitted.permits();
      }
      if (sum > permitted.limit()) {
        throw new Violation("never more permits than there are", sum + " with " + permitted);
      }
    }
  }
}
