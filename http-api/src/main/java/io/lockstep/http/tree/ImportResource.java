package io.lockstep.http.tree;

import io.lockstep.http.auth.AccessCheck;
import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.Problems;
import io.lockstep.http.resource.AcceptHeader;
import io.lockstep.http.resource.AllowedMethods;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.resource.Resource;
import io.lockstep.http.resource.UnsupportedHeaders;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.command.Command.ImportNodes;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Identity;
import io.lockstep.kv.command.ImportBatch;
import io.lockstep.kv.command.ImportState;
import io.lockstep.kv.command.ImportedNode;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.service.Coordinator;
import java.util.List;

/**
 * {@code POST /v1/tree/import} inserts nodes of another ZooKeeper. {@code POST /v1/tree/compare}
 * takes the same body, needs the same permissions, and writes nothing.
 */
public final class ImportResource implements Resource {
  public static final String IMPORT = "/v1/tree/import";
  public static final String COMPARE = "/v1/tree/compare";

  private final String path;
  private final TreeBodies bodies;
  private final Mutations mutations;
  private final Reads reads;

  /** Serves {@link #IMPORT} or {@link #COMPARE}. */
  public ImportResource(String path, Coordinator coordinator, Mutations mutations, Reads reads) {
    this.bodies = new TreeBodies(coordinator);
    this.path = path;
    this.mutations = mutations;
    this.reads = reads;
  }

  @Override
  public UnsupportedHeaders unsupportedHeaders() {
    return UnsupportedHeaders.onAnyCondition(
        "an import has no conditions", "an import is safe to repeat without it");
  }

  @Override
  public void serve(Exchange exchange) {
    if (path.equals(IMPORT)) {
      exchange.route("POST /v1/tree/import");
    } else {
      exchange.route("POST /v1/tree/compare");
    }
    AcceptHeader.json(exchange);
    AllowedMethods.postOnly(exchange);
    exchange.query().finish();
    List<Identity> identities = TreeCaller.identities(exchange);
    bodies.read(
        exchange,
        json -> {
          List<Identity> all = TreeCaller.withUser(exchange, identities);
          ImportNodes command =
              new ImportNodes(new ImportBatch(exchange.address(), all, ImportBody.nodes(json)));
          if (path.equals(IMPORT)) {
            write(exchange, command, json);
          } else {
            compare(exchange, command);
          }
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

  private void compare(Exchange exchange, ImportNodes command) {
    TreeReader.read(
        reads,
        exchange,
        List.of(),
        reader -> {
          AccessCheck check = new AccessCheck.ForCommand(command);
          if (reader.view.level() < check.level()) {
            throw new ProblemException(Problems.of(new Failure.LevelTooLow(check.level()), null));
          }
          exchange.access().require(reader.view, check);
          new ImportComparison(reader, bodies, command.batch().nodes()).run();
        });
  }
}
