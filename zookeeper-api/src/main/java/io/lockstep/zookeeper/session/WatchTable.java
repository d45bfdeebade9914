package io.lockstep.zookeeper.session;

import io.lockstep.zookeeper.wire.WatchKind;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The watches of one loop, by kind and path. Owned by the loop. */
final class WatchTable {
  /** The memory of a watch, with its entry in the map of its connection. */
  static final int WATCH_BYTES = 64;

  /** The memory of a watched path, without its characters. */
  static final int PATH_BYTES = 72;

  private static final int STEP_WATCHES = 2_048;

  /** The watch of one connection, and a link in the list of all with its kind and path. */
  static final class Watch {
    final Owner owner;
    final WatchKind kind;
    private final String path;
    private @Nullable Watch previous;

    /** Stays when the watch is removed, so that a walk over the list can go on. */
    @Nullable Watch next;

    private Watch(Owner owner, WatchKind kind, String path) {
      this.owner = owner;
      this.kind = kind;
      this.path = path;
    }
  }

  private final SessionParts parts;
  private final ClientLoop loop;
  private final Map<WatchKind, Map<String, Watch>> lists = new EnumMap<>(WatchKind.class);

  /** The number of paths with a recursive watch, by their length. */
  private final TreeMap<Integer, Integer> recursiveLengths = new TreeMap<>();

  private long count;

  WatchTable(SessionParts parts, ClientLoop loop) {
    this.parts = parts;
    this.loop = loop;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** The first watch of a list; null if there is none. */
  @Nullable Watch first(WatchKind kind, String path) {
    return listsOf(kind).get(path);
  }

  /**
   * The longest ancestor of a path, shorter than {@code length}, that may have recursive watches.
   */
  @Nullable String ancestorBelow(String path, int length) {
    for (int end : recursiveLengths.headMap(length, false).descendingKeySet()) {
      if (end == 1 || (end > 1 && path.charAt(end) == '/')) {
        return path.substring(0, end);
      }
    }
    return null;
  }

  private Map<String, Watch> listsOf(WatchKind kind) {
    return lists.computeIfAbsent(kind, _ -> new HashMap<>());
  }

  private static long bytesOf(String path, boolean isOnlyWatch) {
    return WATCH_BYTES + (isOnlyWatch ? PATH_BYTES + 2L * path.length() : 0);
  }

  private @Nullable Watch link(Owner owner, WatchKind kind, String path) {
    Watch first = first(kind, path);
    if (!parts.memory().resizeTreeWatches(bytesOf(path, first == null))) {
      return null;
    }
    Watch watch = new Watch(owner, kind, first == null ? path : first.path);
    watch.next = first;
    if (first != null) {
      first.previous = watch;
    } else if (kind == WatchKind.RECURSIVE) {
      recursiveLengths.merge(path.length(), 1, Integer::sum);
    }
    listsOf(kind).put(watch.path, watch);
    count++;
    parts.stats().watches.increment();
    return watch;
  }

  private void unlink(Watch watch) {
    Watch previous = watch.previous;
    Watch next = watch.next;
    if (next != null) {
      next.previous = previous;
    }
    if (previous != null) {
      previous.next = next;
    } else if (next != null) {
      listsOf(watch.kind).put(watch.path, next);
    } else {
      listsOf(watch.kind).remove(watch.path);
      if (watch.kind == WatchKind.RECURSIVE) {
        recursiveLengths.computeIfPresent(watch.path.length(), (_, n) -> n == 1 ? null : n - 1);
      }
    }
    parts.memory().resizeTreeWatches(-bytesOf(watch.path, previous == null && next == null));
    count--;
    parts.stats().watches.decrement();
  }

  /** The watches of one connection. */
  final class Owner {
    final ClientConnection connection;

    /** The event that the connection has got last. Several of its watches can match one event. */
    long lastEvent;

    private final Map<WatchKind, Map<String, Watch>> own = new EnumMap<>(WatchKind.class);
    private int size;
    private int sizeMax;
    private boolean closed;

    Owner(ClientConnection connection) {
      this.connection = connection;
    }

    boolean isEmpty() {
      return size == 0;
    }

    boolean isClosed() {
      return closed;
    }

    boolean has(WatchKind kind, String path) {
      return own.getOrDefault(kind, Map.of()).containsKey(path);
    }

    /** Returns false if the node has no memory for the watch, or the user has too many. */
    boolean add(WatchKind kind, String path) {
      if (has(kind, path)) {
        return true;
      }
      if (!connection.access.quota.openWatch()) {
        return false;
      }
      Watch watch = link(this, kind, path);
      if (watch == null) {
        connection.access.quota.closeWatches(1);
      } else {
        own.computeIfAbsent(kind, _ -> new HashMap<>()).put(watch.path, watch);
        sizeMax = Math.max(sizeMax, ++size);
      }
      return watch != null;
    }

    void remove(WatchKind kind, String path) {
      Map<String, Watch> ofKind = own.get(kind);
      Watch watch = ofKind == null ? null : ofKind.remove(path);
      if (watch == null) {
        return;
      }
      unlink(watch);
      connection.access.quota.closeWatches(1);
      if (--size < sizeMax / 64) {
        // The array of a map never shrinks, and no limit counts its empty part.
        own.replaceAll((_, watches) -> new HashMap<>(watches));
        sizeMax = size;
      }
    }

    /** Removes all watches, in steps. None of them fires from now on. */
    void close() {
      closed = true;
      connection.access.quota.closeWatches(size);
      own.values().forEach(watches -> unlinkInSteps(watches.values().iterator()));
      own.clear();
    }

    private void unlinkInSteps(Iterator<Watch> rest) {
      for (int i = 0; i < STEP_WATCHES && rest.hasNext(); i++) {
        unlink(rest.next());
        rest.remove();
      }
      if (rest.hasNext()) {
        loop.later(() -> unlinkInSteps(rest));
      }
    }
  }
}
