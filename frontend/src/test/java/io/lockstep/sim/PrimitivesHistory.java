package io.lockstep.sim;

import io.lockstep.raft.sim.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Records what clients did with latches, periods and fences. Checks that no latch opens before all
 * parties have begun to arrive, that the work of a period is done once, and that a fence never
 * decreases. All times are the simulator's true time, not that of a node's clock.
 */
final class PrimitivesHistory {
  private static final String ONCE = "work of a period is done once";

  private final Map<String, Set<String>> arriving = new TreeMap<>();
  private final Map<String, Long> finishedBy = new TreeMap<>();
  private final Map<String, Long> finishedAt = new TreeMap<>();
  private final Map<String, List<FenceRead>> fences = new TreeMap<>();

  /** The value of a fence that a call returned. */
  private record FenceRead(String client, long began, long ended, long value) {}

  /** A client begins to arrive at a latch. */
  void arrives(String latch, String id) {
    arriving.computeIfAbsent(latch, name -> new TreeSet<>()).add(id);
  }

  /** A client got the response that the latch is open. */
  void opened(String latch, int parties) {
    int arrived = arriving.getOrDefault(latch, Set.of()).size();
    if (arrived < parties) {
      throw new Violation(
          "a latch opens only when all have arrived",
          latch + " opened with " + arrived + " of " + parties);
    }
  }

  /** At time {@code at}, a client got the response that its claimed work is done. */
  void finished(String work, long token, long at) {
    Long earlier = finishedBy.putIfAbsent(work, token);
    if (earlier != null && earlier != token) {
      throw new Violation(ONCE, work + " under " + earlier + ", then " + token);
    }
    finishedAt.putIfAbsent(work, at);
  }

  /** A client whose first attempt began at {@code sentAt} got the work. */
  void claimed(String work, long token, long sentAt) {
    Long done = finishedAt.get(work);
    if (done != null && done < sentAt) {
      throw new Violation(ONCE, work + " is claimed under " + token + ", though done");
    }
  }

  /** A call returned the value of a fence. */
  void fenceSeen(String fence, String client, long began, long ended, long value) {
    fences
        .computeIfAbsent(fence, name -> new ArrayList<>())
        .add(new FenceRead(client, began, ended, value));
  }

  /** Throws {@link Violation} if a fence has decreased. */
  void check() {
    fences.values().forEach(PrimitivesHistory::check);
  }

  private static void check(List<FenceRead> reads) {
    List<FenceRead> byBegin = new ArrayList<>(reads);
    byBegin.sort(Comparator.comparingLong(FenceRead::began));
    PriorityQueue<FenceRead> open = new PriorityQueue<>(Comparator.comparingLong(FenceRead::ended));
    FenceRead greatest = null;
    for (FenceRead read : byBegin) {
      while (!open.isEmpty() && open.peek().ended() < read.began()) {
        FenceRead ended = open.remove();
        greatest = greatest == null || ended.value() > greatest.value() ? ended : greatest;
      }
      if (greatest != null && greatest.value() > read.value()) {
        throw new Violation("a fence never falls", greatest + ", then " + read);
      }
      open.add(read);
    }
  }
}
