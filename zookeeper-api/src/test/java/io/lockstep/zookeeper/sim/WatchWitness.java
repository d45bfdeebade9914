package io.lockstep.zookeeper.sim;

import io.lockstep.zookeeper.wire.Replies;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.proto.SetWatches2;
import org.jspecify.annotations.Nullable;

/** Keeps the watches of a session as Apache's client does, and checks their events. */
final class WatchWitness {
  enum Kind {
    DATA,
    EXISTENCE,
    CHILDREN,
    PERSISTENT,
    RECURSIVE
  }

  private record Watch(Kind kind, String path) {
    boolean firesOnce() {
      return kind != Kind.PERSISTENT && kind != Kind.RECURSIVE;
    }

    boolean matches(TreeHistory.Notice notice) {
      boolean ofChildren = notice.type() == EventType.NodeChildrenChanged;
      boolean own = notice.path().equals(path);
      return switch (kind) {
        case DATA, EXISTENCE -> own && !ofChildren;
        case CHILDREN -> own && (ofChildren || notice.type() == EventType.NodeDeleted);
        case PERSISTENT -> own;
        case RECURSIVE -> !ofChildren && (own || notice.path().startsWith(path + "/"));
      };
    }
  }

  private final ZooKeeperWorkload workload;
  private final List<TreeHistory.Notice> notices;
  private final Set<Watch> watches = new LinkedHashSet<>();

  /** The watches of the open {@code setWatches}. */
  private List<Watch> restoring = List.of();

  /** The client has got its events for the notices before this position. */
  private int next;

  /**
   * The node has restored the watches at a revision in this range. The next frame ends the range.
   */
  private long restoredFrom;

  private long restoredUpTo;

  WatchWitness(ZooKeeperWorkload workload) {
    this.workload = workload;
    notices = workload.history.notices;
  }

  void add(Kind kind, String path) {
    watches.add(new Watch(kind, path));
  }

  /** The request for a new connection; null without watches. */
  @Nullable SetWatches2 restore(long lastZxid) {
    restoring = List.copyOf(watches);
    return watches.isEmpty()
        ? null
        : new SetWatches2(
            lastZxid,
            paths(Kind.DATA),
            paths(Kind.EXISTENCE),
            paths(Kind.CHILDREN),
            paths(Kind.PERSISTENT),
            paths(Kind.RECURSIVE));
  }

  private List<String> paths(Kind kind) {
    return watches.stream().filter(watch -> watch.kind == kind).map(Watch::path).toList();
  }

  void event(TreeHistory.Notice event) {
    if (event.revision() == Replies.NO_ZXID) {
      workload.occurred(Occurrence.EVENT_AFTER_RESUME);
      boolean isDue =
          restoring.stream()
              .filter(watch -> watch.matches(event))
              .anyMatch(
                  watch -> notices.subList(next, notices.size()).stream().anyMatch(watch::matches));
      workload.check(isDue, Property.EVENT_HAS_WATCH, () -> event + " for " + restoring);
    } else {
      workload.occurred(Occurrence.EVENT);
      workload.check(isWatched(event), Property.EVENT_HAS_WATCH, () -> event + " for " + watches);
      TreeHistory.Notice due = firstDue(event.revision(), event);
      restoredUpTo = 0;
      workload.check(
          event.equals(due),
          due == null ? Property.EVENT_HAS_WATCH : Property.EVENT_PRECEDES,
          () -> event + " in place of " + due);
      next++;
    }
    watches.removeIf(watch -> watch.firesOnce() && watch.matches(event));
  }

  /** A reply shows the state at this revision. */
  void reply(long revision) {
    TreeHistory.Notice due = firstDue(revision, null);
    restoredUpTo = 0;
    workload.check(due == null, Property.EVENT_PRECEDES, () -> "no " + due + " before " + revision);
  }

  /**
   * {@code setWatches} has its reply. As in ZooKeeper, a disconnected client misses the events of
   * persistent watches, and a node that was created and deleted again.
   */
  void restored(long sentAfter) {
    restoredFrom = sentAfter;
    restoredUpTo = workload.history.revision();
    TreeHistory.Notice due = firstDue(sentAfter, null);
    workload.check(due == null, Property.EVENT_PRECEDES, () -> "no " + due + " after a resume");
    restoring = List.of();
  }

  private boolean mayMiss(Watch watch, TreeHistory.Notice notice) {
    return notice.revision() <= restoredUpTo
        && (!watch.firesOnce()
            || watch.kind == Kind.EXISTENCE
                && LongStream.rangeClosed(Math.max(restoredFrom, notice.revision()), restoredUpTo)
                    .anyMatch(revision -> !workload.history.at(revision).containsKey(watch.path)));
  }

  private boolean isOwed(TreeHistory.Notice notice) {
    return watches.stream().anyMatch(watch -> watch.matches(notice) && !mayMiss(watch, notice));
  }

  /** Whether an event is due for any change so far. */
  boolean awaitsEvent() {
    return notices.subList(next, notices.size()).stream().anyMatch(this::isOwed);
  }

  /** Skips the notices without a watch, and returns the first other one up to a revision. */
  private TreeHistory.@Nullable Notice firstDue(
      long revision, TreeHistory.@Nullable Notice received) {
    for (; next < notices.size() && notices.get(next).revision() <= revision; next++) {
      if (isOwed(notices.get(next)) || notices.get(next).equals(received)) {
        return notices.get(next);
      }
    }
    return null;
  }

  private boolean isWatched(TreeHistory.Notice notice) {
    return watches.stream().anyMatch(watch -> watch.matches(notice));
  }
}
