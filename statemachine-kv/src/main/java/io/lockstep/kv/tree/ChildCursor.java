package io.lockstep.kv.tree;

import io.lockstep.kv.map.MapCursor;
import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/** Walks the children of one node, in the order of their names' bytes. Owned by one thread. */
public final class ChildCursor {
  private final Bytes prefix;
  private final int nameOffset;
  private final MapCursor<Bytes, Znode> nodes;

  /**
   * A cursor before a child of {@code path}.
   *
   * @param after the cursor begins after this name; null for the first child
   */
  public ChildCursor(Tree tree, String path, @Nullable String after) {
    this(tree, path, "", after);
  }

  /** A cursor over the children whose names begin with {@code start}. */
  public ChildCursor(Tree tree, String path, String start, @Nullable String after) {
    String range = (path.equals(ZnodePaths.ROOT) ? path : path + '/') + '\0';
    prefix = Bytes.utf8(range + start);
    nameOffset = Bytes.utf8(range).length();
    Bytes next = after == null ? prefix : Bytes.utf8(range + after + '\0');
    nodes = tree.nodes().startingAt(next.compareTo(prefix) < 0 ? prefix : next).cursor();
  }

  /** The next child; null after the last. */
  public @Nullable Znode next() {
    Znode node = nodes.nextValue();
    return node != null && node.key().startsWith(prefix) ? node : null;
  }

  /** The key of the next child; null after the last. */
  public @Nullable Bytes nextKey() {
    Bytes key = nodes.nextKey();
    return key != null && key.startsWith(prefix) ? key : null;
  }

  /** Where the name of a child begins in its key. */
  public int nameOffset() {
    return nameOffset;
  }
}
