package io.lockstep.http.tree;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.TreeLimits;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.command.ZnodeRestore;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * {@code POST /v1/tree/restore/{path}}: gives nodes the data and ACLs that they have in a backup.
 * Without {@code preview_revision}, it only compares them.
 */
public final class ZnodeRestoreResource {
  private final TreeBodies bodies;
  private final Mutations mutations;
  private final Reads reads;

  public ZnodeRestoreResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.bodies = new TreeBodies(coordinator);
    this.mutations = mutations;
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    String top = TreeTargets.path(exchange);
    bodies.read(
        exchange,
        json -> {
          long seen = json.number("preview_revision", 1, /* absent= */ 0);
          List<ZnodeRestore> nodes =
              ImportBody.required(json, "nodes", json.objects("nodes", ImportBatch.NODES_MAX))
                  .stream()
                  .map(node -> node(node, top))
                  .toList();
          json.finish();
          TreeReader.read(
              reads,
              exchange,
              List.of(TreeReader.onSubtree(Verb.READ, top), TreeReader.onSubtree(Verb.WRITE, top)),
              reader -> {
                RestoreComparison plan =
                    new RestoreComparison(reader, nodes, seen == 0 ? Long.MAX_VALUE : seen);
                reader.inSteps(
                    plan::advance, seen == 0 ? plan::send : () -> submit(reader, top, plan, json));
              });
        });
  }

  /** A node of a backup as this route reads it, with the digests of its ACL. */
  public static JsonWriter toJson(Znode node) {
    JsonWriter json = new JsonWriter(256).begin().field("path", node.path());
    if (node.data() != null) {
      TreeFields.data(json, node.data());
    }
    TreeFields.acl(json, node.acl(), UnaryOperator.identity());
    return json.field("container", node.kind() == ZnodeKind.CONTAINER)
        .field("ttl_ms", node.lifetime().ttlMillis())
        .field("version", node.content().version())
        .field("aversion", node.aversion())
        .field("children_created", node.children().created())
        .end();
  }

  private ZnodeRestore node(JsonBody json, String top) {
    String path = ImportBody.required(json, "path", json.text("path"));
    if (!ZnodePaths.isValid(path) || !ZnodePaths.isWithin(path, top)) {
      throw json.refuse("path", "must be a valid path within the subtree");
    }
    long ttl = json.number("ttl_ms", 0, /* absent= */ 0);
    if (ttl > TreeLimits.NODE_TTL_MILLIS_MAX) {
      throw json.refuse("ttl_ms", "must be at most " + TreeLimits.NODE_TTL_MILLIS_MAX);
    }
    ZnodeRestore node =
        new ZnodeRestore(
            path,
            new ZnodeRestore.Content(bodies.data(json), json.bool("container", false), ttl),
            Objects.requireNonNullElse(ImportBody.acl(json), Acl.OPEN.entries()),
            new ZnodeRestore.Counters(
                ImportBody.counter(json, "version"),
                ImportBody.counter(json, "aversion"),
                ImportBody.counter(json, "children_created")),
            -1);
    json.finish();
    return node;
  }

  private void submit(TreeReader reader, String top, RestoreComparison plan, JsonBody body) {
    RestoreBatch batch =
        new RestoreBatch(
            top,
            0,
            reader.view.revision(),
            reader.exchange.address(),
            reader.access.identities(),
            plan.restores());
    mutations.submit(
        reader.exchange,
        new RevertNodes(batch),
        body,
        (exchange, applied, result) -> {
          Result.Reverted done = Mutations.expect(Result.Reverted.class, result);
          JsonWriter json =
              exchange
                  .json()
                  .begin()
                  .field("created", done.created())
                  .field("updated", done.updated())
                  .field("skipped", done.skipped() + plan.count("skip"));
          exchange.answer(
              200, applied.revision(), json.field("revision", applied.revision()).end());
        });
  }
}
