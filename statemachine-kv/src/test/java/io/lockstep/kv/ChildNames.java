package io.lockstep.kv;

import io.lockstep.kv.tree.ChildCursor;
import io.lockstep.kv.tree.Tree;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists the names of children with a {@link ChildCursor}. */
public final class ChildNames {
  private ChildNames() {}

  /** At most {@code limit} names behind {@code after}, which is null for the first page. */
  public static List<String> page(Tree tree, String path, @Nullable String after, int limit) {
    ChildCursor children = new ChildCursor(tree, path, after);
    List<String> page = new ArrayList<>();
    for (Bytes key = children.nextKey();
        key != null && page.size() < limit;
        key = children.nextKey()) {
      page.add(key.slice(children.nameOffset(), key.length()).utf8());
    }
    return page;
  }
}
