package io.lockstep.zookeeper.session;

import io.lockstep.kv.KvView;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeChange;
import io.lockstep.kv.tree.ZnodeEvent;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.kv.watch.Event;
import io.lockstep.kv.watch.Revision;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes as they were at recent revisions, in steps. It collects their changes from the
 * history, and then undoes these on the nodes of a later state. Owned by the loop.
 */
final class PastNodes {
  private static final int STEP_ITEMS = 2_048;

  /** The node with a path at a revision; null if it did not exist, or is not found yet. */
  record Version(String path, long revision, @Nullable Znode node) {}

  /**
   * The earlier state at which a search begins, because no event has the pzxid that it replaces.
   *
   * @param pzxids of each wanted path; 0 for a missing node
   */
  record Start(long revision, Map<String, Long> pzxids) {}

  private sealed interface Change {
    long revision();
  }

  private record OfNode(long revision, ZnodeEvent event) implements Change {}

  private record OfChild(long revision, String parent, boolean creates, long pzxidBefore)
      implements Change {}

  private final KvView later;
  private final Map<String, Long> pzxids;
  private final Deque<Version> wanted;
  private final Deque<Version> found = new ArrayDeque<>();
  private final Deque<Change> changes = new ArrayDeque<>();

  /** The nodes that differ from those of {@link #later}. */
  private final Map<String, @Nullable Znode> undone = new HashMap<>();

  private Iterator<Event> events = Collections.emptyIterator();
  private long revision;

  /**
   * Begins a search. The history of {@code later} must reach back to {@code start}.
   *
   * @param wanted in the order of their revisions, which are between those of the two states
   */
  PastNodes(Start start, KvView later, List<Version> wanted) {
    this.later = later;
    this.wanted = new ArrayDeque<>(wanted);
    pzxids = new HashMap<>(start.pzxids());
    revision = start.revision();
  }

  static boolean hasHistory(Start start, KvView later) {
    return later.revision() == start.revision() || later.events().after(start.revision()) != null;
  }

  /** Does a bounded part. Returns the wanted versions in their order; null if work remains. */
  @Nullable Deque<Version> step() {
    for (int work = 0; work < STEP_ITEMS && !wanted.isEmpty(); work++) {
      if (events.hasNext()) {
        if (events.next() instanceof Event.OfNode change) {
          collect(change.node());
          work += change.node().path().length() / 64;
        }
      } else if (revision < later.revision()) {
        Revision next = later.events().after(revision);
        revision = next == null ? later.revision() : next.number();
        events = next == null ? events : next.events().iterator();
      } else if (!changes.isEmpty() && changes.getLast().revision() > wanted.getLast().revision()) {
        undo(changes.removeLast());
      } else {
        Version last = wanted.removeLast();
        found.addFirst(new Version(last.path(), last.revision(), node(last.path())));
      }
    }
    return wanted.isEmpty() ? found : null;
  }

  private void collect(ZnodeEvent event) {
    boolean creates = event.change() == ZnodeChange.CREATED;
    if (pzxids.containsKey(event.path())) {
      changes.add(new OfNode(revision, event));
      if (creates) {
        pzxids.put(event.path(), revision);
      }
    }
    if (event.change() != ZnodeChange.DATA_SET && event.change() != ZnodeChange.ACL_SET) {
      String parent = ZnodePaths.parentOf(event.path());
      Long before = pzxids.replace(parent, revision);
      if (before != null) {
        changes.add(new OfChild(revision, parent, creates, before));
      }
    }
  }

  private void undo(Change change) {
    switch (change) {
      case OfNode(_, ZnodeEvent event) when event.change() == ZnodeChange.ACL_SET -> {
        Znode previous = Objects.requireNonNull(event.previous());
        undone.put(event.path(), existing(event.path()).withSameAclAs(previous));
      }
      case OfNode(_, ZnodeEvent event) -> undone.put(event.path(), event.previous());
      case OfChild child -> undone.put(child.parent(), before(child, existing(child.parent())));
    }
  }

  private static Znode before(OfChild change, Znode parent) {
    Znode.Children now = parent.children();
    int count = now.count() + (change.creates() ? -1 : 1);
    // A child that an import has announced changes only the count.
    Znode.Children earlier =
        now.pzxid() < change.revision()
            ? new Znode.Children(count, now.created(), now.pzxid())
            : new Znode.Children(
                count, now.created() - (change.creates() ? 1 : 0), change.pzxidBefore());
    return parent.with(earlier, parent.lifetime());
  }

  private @Nullable Znode node(String path) {
    return undone.containsKey(path) ? undone.get(path) : later.tree().node(path);
  }

  private Znode existing(String path) {
    return Objects.requireNonNull(node(path));
  }
}
