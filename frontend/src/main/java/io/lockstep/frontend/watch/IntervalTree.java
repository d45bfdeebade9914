package io.lockstep.frontend.watch;

import io.lockstep.kv.command.KeyRange;
import io.lockstep.raft.bytes.Bytes;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Stores items under ranges of names, and finds a range that contains a name. Each operation takes
 * O(log n), however the ranges overlap. It is an AVL tree in the order of the ranges' starts, in
 * which each node knows the greatest end in its subtree.
 *
 * @param <T> the type of the items
 */
final class IntervalTree<T> {
  private static final Comparator<@Nullable Bytes> ENDS =
      Comparator.nullsLast(Comparator.<Bytes>naturalOrder());

  private final class Node {
    final KeyRange range;
    final SequencedSet<T> items = new LinkedHashSet<>(2);
    @Nullable Node left;
    @Nullable Node right;
    int height = 1;

    /** The range with the greatest end in this subtree. */
    KeyRange furthest;

    Node(KeyRange range) {
      this.range = range;
      this.furthest = range;
    }
  }

  private @Nullable Node root;

  void add(KeyRange range, T item) {
    root = insert(root, range, item);
  }

  void remove(KeyRange range, T item) {
    root = delete(root, range, item);
  }

  /** The oldest item of a range that contains {@code name}; null if there is no such range. */
  @Nullable T find(Bytes name) {
    Node node = root;
    while (node != null && !node.range.contains(name)) {
      // If a range on the left ends after the name and does not contain it, it starts after the
      // name, and so do all ranges on the right.
      node = node.left != null && node.left.furthest.isBeforeEnd(name) ? node.left : node.right;
    }
    return node == null ? null : node.items.getFirst();
  }

  /** The most nodes that a search visits. */
  int height() {
    return heightOf(root);
  }

  private Node insert(@Nullable Node subtree, KeyRange range, T item) {
    Node node = subtree == null ? new Node(range) : subtree;
    int order = compare(range, node.range);
    if (order < 0) {
      node.left = insert(node.left, range, item);
    } else if (order > 0) {
      node.right = insert(node.right, range, item);
    } else {
      node.items.add(item);
    }
    return balance(node);
  }

  private @Nullable Node delete(@Nullable Node node, KeyRange range, T item) {
    if (node == null) {
      return null;
    }
    int order = compare(range, node.range);
    if (order < 0) {
      node.left = delete(node.left, range, item);
    } else if (order > 0) {
      node.right = delete(node.right, range, item);
    } else if (node.items.remove(item) && node.items.isEmpty()) {
      return node.right == null ? node.left : join(node.left, node.right);
    }
    return balance(node);
  }

  /** Joins the children of a deleted node. */
  private Node join(@Nullable Node left, Node right) {
    Node first = right;
    while (first.left != null) {
      first = first.left;
    }
    first.right = withoutFirst(right);
    first.left = left;
    return balance(first);
  }

  private @Nullable Node withoutFirst(Node node) {
    if (node.left == null) {
      return node.right;
    }
    node.left = withoutFirst(node.left);
    return balance(node);
  }

  private Node balance(Node node) {
    if (node.left != null && tilt(node) > 1) {
      node.left = tilt(node.left) < 0 ? rotateLeft(node.left) : node.left;
      return rotateRight(node);
    }
    if (node.right != null && tilt(node) < -1) {
      node.right = tilt(node.right) > 0 ? rotateRight(node.right) : node.right;
      return rotateLeft(node);
    }
    return update(node);
  }

  private Node rotateLeft(Node node) {
    Node top = Objects.requireNonNull(node.right);
    node.right = top.left;
    top.left = update(node);
    return update(top);
  }

  private Node rotateRight(Node node) {
    Node top = Objects.requireNonNull(node.left);
    node.left = top.right;
    top.right = update(node);
    return update(top);
  }

  private Node update(Node node) {
    node.height = 1 + Math.max(heightOf(node.left), heightOf(node.right));
    node.furthest = further(further(node.range, node.left), node.right);
    return node;
  }

  private KeyRange further(KeyRange range, @Nullable Node child) {
    return child != null && ENDS.compare(child.furthest.end(), range.end()) > 0
        ? child.furthest
        : range;
  }

  private int tilt(Node node) {
    return heightOf(node.left) - heightOf(node.right);
  }

  private int heightOf(@Nullable Node node) {
    return node == null ? 0 : node.height;
  }

  private static int compare(KeyRange one, KeyRange other) {
    int byStart = one.from().compareTo(other.from());
    return byStart == 0 ? ENDS.compare(one.end(), other.end()) : byStart;
  }
}
