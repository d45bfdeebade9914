package io.lockstep.raft.sim.check;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks that a watcher received every matching change once and in order, and all changes of one
 * revision together (contract, Watches).
 */
public final class WatchCompleteness {
  private final TreeMap<Long, List<String>> changesByRevision = new TreeMap<>();

  /** All changes of one revision, as text that names the key, in order. */
  public record Frame(long revision, List<String> changes) {
    public Frame {
      changes = List.copyOf(changes);
    }
  }

  /**
   * The changes that one watcher received, over all its connections.
   *
   * @param from the first requested revision
   * @param matches selects the requested changes
   * @param frames in the order in which they arrived
   * @param completeUpTo the highest revision of a frame or progress mark
   */
  public record Watcher(
      String name, long from, Predicate<String> matches, List<Frame> frames, long completeUpTo) {}

  /** Creates a checker from the actual changes. Each revision must occur once. */
  public WatchCompleteness(List<Frame> changes) {
    for (Frame frame : changes) {
      if (changesByRevision.put(frame.revision(), frame.changes()) != null) {
        throw new IllegalArgumentException("revision " + frame.revision() + " twice");
      }
    }
  }

  /** Throws {@link Violation} unless the watcher received exactly the expected changes. */
  public void check(Watcher watcher) {
    long last = 0;
    for (Frame frame : watcher.frames()) {
      if (frame.revision() <= last) {
        throw violation(watcher, "revision " + frame.revision() + " came after " + last);
      }
      last = frame.revision();
    }
    Map<Long, List<String>> expected = new TreeMap<>();
    for (Map.Entry<Long, List<String>> change : changesToReceive(watcher).entrySet()) {
      List<String> matching = change.getValue().stream().filter(watcher.matches()).toList();
      if (!matching.isEmpty()) {
        expected.put(change.getKey(), matching);
      }
    }
    Map<Long, List<String>> seen = new TreeMap<>();
    watcher.frames().forEach(frame -> seen.put(frame.revision(), frame.changes()));
    if (!seen.equals(expected)) {
      throw violation(watcher, difference(expected, seen));
    }
  }

  /**
   * Returns the actual changes from the first requested revision to the last one that the watcher
   * regards as complete.
   */
  private Map<Long, List<String>> changesToReceive(Watcher watcher) {
    long upTo = upTo(watcher);
    return upTo < watcher.from()
        ? new TreeMap<>()
        : changesByRevision.subMap(watcher.from(), true, upTo, true);
  }

  private static long upTo(Watcher watcher) {
    long lastFrame = watcher.frames().isEmpty() ? 0 : watcher.frames().getLast().revision();
    return Math.max(watcher.completeUpTo(), lastFrame);
  }

  private static String difference(Map<Long, List<String>> expected, Map<Long, List<String>> seen) {
    for (Map.Entry<Long, List<String>> one : expected.entrySet()) {
      List<String> other = seen.get(one.getKey());
      if (!one.getValue().equals(other)) {
        return "revision " + one.getKey() + " changed " + one.getValue() + ", seen was " + other;
      }
    }
    TreeMap<Long, List<String>> more = new TreeMap<>(seen);
    more.keySet().removeAll(expected.keySet());
    return "never happened: " + more.firstEntry();
  }

  private static Violation violation(Watcher watcher, String detail) {
    return new Violation("watches are complete and in order", watcher.name() + ": " + detail);
  }
}
