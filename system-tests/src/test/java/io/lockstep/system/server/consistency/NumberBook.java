package io.lockstep.system.server.consistency;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** An external store that records all drawn numbers and their owners. Thread-safe. */
final class NumberBook {
  private final ConcurrentHashMap<Long, String> owners = new ConcurrentHashMap<>();
  private final Queue<Draw> draws = new ConcurrentLinkedQueue<>();
  private final Queue<String> twice = new ConcurrentLinkedQueue<>();
  private final AtomicLong highest = new AtomicLong();

  /**
   * The numbers {@code first} to {@code last} were drawn between two times of {@link
   * System#nanoTime}.
   */
  record Draw(long invoked, long returned, long first, long last) {}

  /** Records drawn numbers. */
  void drawn(Draw draw) {
    draws.add(draw);
    highest.accumulateAndGet(draw.last(), Math::max);
  }

  /** Records the owner of a number. */
  void owns(long number, String owner) {
    String other = owners.putIfAbsent(number, owner);
    if (other != null) {
      twice.add(number + " is " + other + "'s and " + owner + "'s");
    }
  }

  long drawCount() {
    return draws.size();
  }

  long usedCount() {
    return owners.size();
  }

  /** The highest drawn number. */
  long highest() {
    return highest.get();
  }

  /**
   * The violations: numbers that were drawn twice, or that are lower than a number of an earlier
   * draw.
   */
  List<String> violations() {
    List<String> found = new ArrayList<>(twice);
    List<Draw> byAnswer = new ArrayList<>(draws);
    byAnswer.sort(Comparator.comparingLong(Draw::returned));
    List<Draw> byCall = new ArrayList<>(draws);
    byCall.sort(Comparator.comparingLong(Draw::invoked));
    long highestBefore = 0;
    int answered = 0;
    for (Draw draw : byCall) {
      while (byAnswer.get(answered).returned() < draw.invoked()) {
        highestBefore = Math.max(highestBefore, byAnswer.get(answered).last());
        answered++;
      }
      if (draw.first() <= highestBefore) {
        found.add(draw + " after somebody was given " + highestBefore);
      }
    }
    return found;
  }
}
