package io.lockstep.http.tree;

import io.lockstep.frontend.auth.AccessCheck;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.kv.command.ImportState;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.service.Coordinator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * {@code POST /v1/tree/import} inserts nodes of another ZooKeeper. {@code POST /v1/tree/compare}
 * takes the same body, needs the same permissions, and writes nothing.
 */
public final class ImportResource {
  private final TreeBodies bodies;
  private final Mutations mutations;
  private final Reads reads;

  public ImportResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.bodies = new TreeBodies(coordinator);
    this.mutations = mutations;
    this.reads = reads;
  }

  public void insert(Exchange exchange) {
    read(exchange, (command, json) -> write(exchange, command, json));
  }

  public void compare(Exchange exchange) {
    read(exchange, (command, _) -> compareWithTree(exchange, command));
  }

  private void read(Exchange exchange, BiConsumer<ImportNodes, JsonBody> then) {
    exchange.query().finish();
    List<Identity> identities = TreeCaller.identities(exchange);
    bodies.read(
        exchange,
        json -> {
          List<Identity> all = TreeCaller.withUser(exchange, identities);
          ImportBatch batch = new ImportBatch(exchange.address(), all, ImportBody.nodes(json));
          then.accept(new ImportNodes(batch), json);
        });
  }

  private void write(Exchange exchange, ImportNodes command, JsonBody body) {
    List<ImportedNode> nodes = command.batch().nodes();
    for (int i = 0; i < nodes.size(); i++) {
      if (bodies.isTooLarge(nodes.get(i).data())) {
        throw new ProblemException(
            Problems.of(new Failure.ImportRefused(i, ImportState.TOO_LARGE), null));
      }
    }
    mutations.submit(
        exchange,
        command,
        body,
        (x, applied, result) -> {
          int written = Mutations.expect(TreeResult.Imported.class, result).written();
          JsonWriter json = x.json().begin().field("written", written);
          x.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
        });
  }

  private void compareWithTree(Exchange exchange, ImportNodes command) {
    TreeReader.read(
        reads,
        exchange,
        List.of(),
        reader -> {
          exchange.access().require(reader.view, new AccessCheck.ForCommand(command));
          new ImportComparison(reader, bodies, command.batch().nodes()).run();
        });
  }
}
