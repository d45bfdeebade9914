package io.lockstep.kv.apply;

import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.EventLog;
import io.lockstep.kv.watch.Revision;
import io.lockstep.kv.watch.RevisionCursor;
import io.lockstep.kv.work.WorkMeter;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the earlier state of the next nodes of a revert, in the order of their paths. The history
 * has no index and no past trees, so this class reads it twice: first for the paths, and then for
 * the events of these paths and their ancestors. Owned by one thread.
 */
final class ZnodePasts {
  /** What the history tells about one path. */
  static final class Past {
    private boolean hasEvent;

    /** The node at the target revision; null if it was missing, or stayed until the preview. */
    @Nullable Znode node;

    /** Whether {@link #node} has its data. Otherwise only its ACL was set before the preview. */
    boolean hasData;

    ZnodeRestore.Counters used = ZnodeRestore.Counters.NONE;
    boolean hasChangedSincePreview;

    private void add(ZnodeEvent event, boolean isAfterPreview) {
      Znode previous = event.previous();
      if (previous != null && event.change().removes()) {
        int created = previous.children().created();
        used =
            used.max(
                new ZnodeRestore.Counters(
                    previous.content().version(), previous.aversion(), created));
      }
      hasChangedSincePreview |= isAfterPreview;
      Znode first = hasEvent ? node : previous;
      hasEvent = true;
      if (!isAfterPreview && !hasData && first != null && previous != null) {
        hasData = event.change() != ZnodeChange.ACL_SET;
        node = previous.withAcl(first.acl());
      }
    }
  }

  private final EventLog log;
  private final ZnodeRevertPlan.Target target;
  private final String from;
  private final int pathsMax;
  private final WorkMeter meter;
  private final NavigableSet<String> paths = new TreeSet<>();
  private final Map<String, Past> pasts = new TreeMap<>();
  private @Nullable String following;
  private boolean hasPaths;
  private RevisionCursor revisions;
  private Iterator<Event> events = Collections.emptyIterator();

  /** Prepares the search for at most {@code pathsMax} paths, from the path {@code from} on. */
  ZnodePasts(
      EventLog log, ZnodeRevertPlan.Target target, String from, int pathsMax, WorkMeter meter) {
    this.log = log;
    this.target = target;
    this.from = from;
    this.pathsMax = pathsMax;
    this.meter = meter;
    revisions = log.dataAfter(target.revision());
  }

  /** Reads one event or revision. Returns false if the search is complete. */
  boolean advance() {
    if (events.hasNext()) {
      if (events.next() instanceof Event.OfNode change) {
        meter.search(1L + change.node().path().length() / 64);
        if (hasPaths) {
          collect(change);
        } else {
          select(change.node());
        }
      }
      return true;
    }
    Revision next = revisions.next();
    if (next != null && (hasPaths || next.number() <= target.previewRevision())) {
      events = next.events().iterator();
      return true;
    }
    if (hasPaths || paths.isEmpty()) {
      return false;
    }
    hasPaths = true;
    revisions = log.dataAfter(target.revision());
    return true;
  }

  private void select(ZnodeEvent event) {
    Znode previous = event.previous();
    String path = event.path();
    if (previous != null
        && previous.czxid() <= target.revision()
        && previous.kind() != ZnodeKind.EPHEMERAL
        && ZnodePaths.isWithin(path, target.path())
        && path.compareTo(from) >= 0
        && (following == null || path.compareTo(following) < 0)) {
      paths.add(path);
      if (paths.size() > pathsMax) {
        following = paths.pollLast();
      }
    }
  }

  private void collect(Event.OfNode change) {
    String path = change.node().path();
    if (paths.contains(path) || isAncestor(path)) {
      meter.search(2);
      pasts
          .computeIfAbsent(path, _ -> new Past())
          .add(change.node(), change.revision() > target.previewRevision());
    }
  }

  private boolean isAncestor(String path) {
    String below = paths.ceiling(path + '/');
    return below != null && ZnodePaths.isWithin(below, path);
  }

  /** Takes the next path; null after the last. */
  @Nullable String nextPath() {
    return paths.pollFirst();
  }

  /** The first path after those of this search; null if there is none. */
  @Nullable String following() {
    return following;
  }

  /** The past of one of the paths, or of one of their ancestors. */
  Past of(String path) {
    Past past = pasts.get(path);
    return past == null ? new Past() : past;
  }
}
