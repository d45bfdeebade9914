package io.lockstep.http.tree;

import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.ChildCursor;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/tree/holders/{path}}: lists the ephemeral nodes at a path or directly below it,
 * with their sessions. The oldest is first, so it holds the lock. The route is for operators: it
 * ignores ACLs, and so shows neither data nor ACLs.
 */
public final class HoldersResource {
  private static final Comparator<Znode> OLDEST_FIRST =
      Comparator.comparingLong(Znode::czxid).thenComparing(Znode::key);

  private final Reads reads;

  public HoldersResource(Reads reads) {
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    TreeReader.begin(exchange);
    String path = TreeTargets.path(exchange);
    Ranking<Znode> oldest = new Ranking<>(OLDEST_FIRST, TreeTargets.limit(exchange.query()));
    List<Need> needs = List.of(SessionsResource.TO_READ, TreeReader.onSubtree(Verb.READ, path));
    TreeReader.read(
        reads,
        exchange,
        needs,
        reader -> {
          offer(reader, oldest, reader.existing(path));
          ChildCursor children = new ChildCursor(reader.view.tree(), path, null);
          reader.inSteps(
              () -> offer(reader, oldest, children.next()), () -> send(reader, path, oldest));
        });
  }

  private static boolean offer(TreeReader reader, Ranking<Znode> oldest, @Nullable Znode node) {
    if (node == null) {
      return false;
    }
    reader.meter.search(node.key());
    if (node.kind() == ZnodeKind.EPHEMERAL) {
      oldest.offer(node);
    }
    return true;
  }

  private static void send(TreeReader reader, String path, Ranking<Znode> oldest) {
    reader.send(
        reader
            .response()
            .then(json -> json.field("path", path).field("count", oldest.offered()))
            .list(
                "holders",
                oldest.first(),
                (json, node) ->
                    TreeFields.owner(TreeFields.ephemeral(json.begin(), node), reader.view, node)
                        .end()));
  }
}
