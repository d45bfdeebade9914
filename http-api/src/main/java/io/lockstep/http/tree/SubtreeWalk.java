package io.lockstep.http.tree;

import io.lockstep.kv.access.TreeAccess;
import io.lockstep.kv.tree.ChildCursor;
import io.lockstep.kv.tree.Znode;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Visits a subtree, children first. It does not enter a node that the client may not read. */
final class SubtreeWalk {
  /** Receives the nodes. */
  interface Visitor {
    /** Returns false to end the walk. {@code mayDelete} follows from the ACLs. */
    boolean visit(Znode node, boolean mayDelete);
  }

  private record Entered(Znode node, @Nullable ChildCursor children) {}

  private final TreeReader reader;
  private final Visitor visitor;
  private final Deque<Entered> ancestors = new ArrayDeque<>();

  SubtreeWalk(TreeReader reader, Znode top, Visitor visitor) {
    this.reader = reader;
    this.visitor = visitor;
    enter(top);
  }

  /** Takes one step. Returns false at the end. */
  boolean advance() {
    Entered current = ancestors.getLast();
    Znode child = current.children == null ? null : current.children.next();
    if (child != null) {
      enter(child);
      return true;
    }
    ancestors.removeLast();
    String path = current.node.path();
    Znode parent = isComplete() ? reader.view.tree().parentOf(path) : ancestors.getLast().node;
    boolean hidesChildren = current.children == null && current.node.children().count() > 0;
    boolean mayDelete =
        !hidesChildren
            && reader.access.aclAllows(TreeAccess.Action.DELETE, path, parent.acl(), reader.meter);
    return visitor.visit(current.node, mayDelete) && !isComplete();
  }

  boolean isComplete() {
    return ancestors.isEmpty();
  }

  private void enter(Znode node) {
    reader.meter.search(node.key());
    boolean isOpen = node.children().count() > 0 && reader.mayRead(node.path(), node.acl());
    ancestors.addLast(
        new Entered(node, isOpen ? new ChildCursor(reader.view.tree(), node.path(), null) : null));
  }
}
