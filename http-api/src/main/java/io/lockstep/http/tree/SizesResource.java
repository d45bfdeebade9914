package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.ChildCursor;
import io.lockstep.kv.tree.SubtreeSize;
import io.lockstep.kv.tree.Znode;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code GET /v1/tree/sizes/{path}}: lists the largest subtrees below a node. */
public final class SizesResource {
  private static final int DEPTH_MAX = 16;

  private final Reads reads;

  public SizesResource(Reads reads) {
    this.reads = reads;
  }

  private record Subtree(Znode top, SubtreeSize size) {}

  public void serve(Exchange exchange) {
    TreeReader.begin(exchange);
    String path = TreeTargets.path(exchange);
    Query query = exchange.query();
    int depth = (int) query.number("depth", 1, DEPTH_MAX, 1);
    Ranking<Subtree> largest = new Ranking<>(order(query.text("by")), TreeTargets.limit(query));
    TreeReader.read(
        reads,
        exchange,
        List.of(TreeReader.onSubtree(Verb.READ, path)),
        reader -> new Walk(reader, path, depth, largest).run());
  }

  private static Comparator<Subtree> order(@Nullable String by) {
    Comparator<Subtree> ascending =
        switch (by == null ? "bytes" : by.toLowerCase(Locale.ROOT)) {
          case "bytes" -> Comparator.comparingLong(subtree -> subtree.size.bytes());
          case "nodes" -> Comparator.comparingInt(subtree -> subtree.size.nodes());
          default -> throw Query.bad("by", "must be bytes or nodes");
        };
    return ascending.reversed().thenComparing(subtree -> subtree.top.key());
  }

  /** Visits the nodes down to a depth. It does not enter a node that the client may not read. */
  private static final class Walk {
    private final TreeReader reader;
    private final Znode top;
    private final int depth;
    private final Ranking<Subtree> largest;
    private final Deque<ChildCursor> levels = new ArrayDeque<>();
    private int hidden;

    Walk(TreeReader reader, String path, int depth, Ranking<Subtree> largest) {
      this.reader = reader;
      this.top = reader.readable(path);
      this.depth = depth;
      this.largest = largest;
    }

    void run() {
      enter(top);
      reader.inSteps(this::visit, this::send);
    }

    private void enter(Znode node) {
      levels.addLast(new ChildCursor(reader.view.tree(), node.path(), null));
    }

    private boolean visit() {
      Znode node = levels.getLast().next();
      if (node == null) {
        levels.removeLast();
      } else if (reader.mayRead(node.path(), node.acl())) {
        largest.offer(new Subtree(node, reader.sizeOf(node)));
        if (levels.size() < depth && node.children().count() > 0) {
          enter(node);
        }
      } else {
        hidden++;
      }
      return !levels.isEmpty();
    }

    private void send() {
      List<Subtree> shown = largest.first();
      reader.send(
          reader
              .response()
              .then(json -> TreeFields.size(json.field("path", top.path()), reader.sizeOf(top)))
              .list("subtrees", shown, Walk::write)
              .then(json ->
                  json.field("more", largest.offered() > shown.size()).field("hidden", hidden)));
    }

    private static void write(JsonWriter json, Subtree subtree) {
      TreeFields.size(json.begin().field("path", subtree.top.path()), subtree.size).end();
    }
  }
}
