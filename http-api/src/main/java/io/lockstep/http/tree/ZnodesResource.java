package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Stat;
import io.lockstep.kv.tree.ChildCursor;
import io.lockstep.kv.tree.SubtreeSize;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** {@code /v1/tree/nodes/{path}}: shows a node and a page of its children. */
public final class ZnodesResource {
  private final Reads reads;

  public ZnodesResource(Reads reads) {
    this.reads = reads;
  }

  public void show(Exchange exchange) {
    TreeReader.begin(exchange);
    String path = TreeTargets.path(exchange);
    String after = TreeTargets.nameAfter(exchange.query());
    String start = Objects.requireNonNullElse(exchange.query().text("prefix"), "");
    int limit = TreeTargets.limit(exchange.query());
    TreeReader.read(
        reads, exchange, List.of(), reader -> new Page(reader, path, start, after, limit).run());
  }

  /**
   * A child in a page.
   *
   * @param size null if the client may not read the child, and so sees only its name
   */
  private record Child(Znode node, @Nullable SubtreeSize size) {
    String name() {
      String path = node.path();
      return path.substring(path.lastIndexOf('/') + 1);
    }
  }

  private static final class Page {
    private final TreeReader reader;
    private final Znode node;
    private final ChildCursor cursor;
    private final int limit;
    private final List<Child> children = new ArrayList<>();
    private boolean more;

    Page(TreeReader reader, String path, String start, @Nullable String after, int limit) {
      this.reader = reader;
      this.node = reader.readable(path);
      this.cursor = new ChildCursor(reader.view.tree(), path, start, after);
      this.limit = limit;
    }

    void run() {
      reader.inSteps(this::addChild, this::send);
    }

    private boolean addChild() {
      Znode child = cursor.next();
      more = child != null;
      if (child == null || children.size() == limit) {
        return false;
      }
      boolean isReadable = reader.mayRead(child.path(), child.acl());
      children.add(new Child(child, isReadable ? reader.sizeOf(child) : null));
      return true;
    }

    private void send() {
      reader.send(
          reader
              .response()
              .then(this::writeNode)
              .list("children", children, Page::write)
              .then(json -> TreeFields.next(json, more ? children.getLast().name() : null)));
    }

    private void writeNode(JsonWriter json) {
      json.field("path", node.path()).field("kind", TreeFields.kind(node.kind()));
      if (node.kind() == ZnodeKind.WITH_TTL) {
        json.field("ttl_ms", node.lifetime().ttlMillis());
      }
      TreeFields.data(json, node.data());
      TreeFields.stat(json, node.stat());
      TreeFields.acl(json, node.acl());
      if (reader.may(SessionsResource.TO_READ)) {
        TreeFields.owner(json, reader.view, node);
      }
      TreeFields.size(json, reader.sizeOf(node));
    }

    private static void write(JsonWriter json, Child child) {
      SubtreeSize size = child.size;
      json.begin().field("name", child.name()).field("readable", size != null);
      if (size != null) {
        Stat stat = child.node.stat();
        json.field("kind", TreeFields.kind(child.node.kind()))
            .field("data_length", stat.dataLength())
            .field("num_children", stat.numChildren());
        TreeFields.size(json, size);
        if (stat.ephemeralOwner() != 0) {
          json.field("ephemeral_owner", TreeTargets.sessionText(stat.ephemeralOwner()));
        }
      }
      json.end();
    }
  }
}
