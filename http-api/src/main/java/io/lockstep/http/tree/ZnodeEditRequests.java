package io.lockstep.http.tree;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.access.TreeAccess.Action;
import io.lockstep.kv.command.AclEntry;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.service.Coordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates, sets and deletes one persistent node. */
public final class ZnodeEditRequests {
  private static final int NEW_PARENTS_MAX = 64;
  private static final long ANY_REVISION = Long.MAX_VALUE;

  private final TreeBodies bodies;
  private final Mutations mutations;
  private final Reads reads;

  public ZnodeEditRequests(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.bodies = new TreeBodies(coordinator);
    this.mutations = mutations;
    this.reads = reads;
  }

  public void create(Exchange exchange) {
    String path = begin(exchange);
    bodies.read(
        exchange,
        json -> {
          Bytes data = Objects.requireNonNullElse(bodies.data(json), Bytes.EMPTY);
          List<AclEntry> acl =
              Objects.requireNonNullElse(ImportBody.unmaskedAcl(json), Acl.OPEN.entries());
          boolean parents = json.bool("parents", false);
          json.finish();
          submit(
              exchange,
              path,
              ANY_REVISION,
              json,
              reader -> {
                reader.requireRole(Action.CREATE, path);
                requireValid(reader, acl);
                List<TreeStep> steps = parents ? missingParents(reader, path) : new ArrayList<>();
                steps.add(new TreeStep.Create(path, data, acl, TreeStep.Create.PERSISTENT));
                return steps;
              });
        });
  }

  private static List<TreeStep> missingParents(TreeReader reader, String path) {
    List<TreeStep> steps = new ArrayList<>();
    for (String parent = ZnodePaths.parentOf(path);
        reader.view.tree().node(parent) == null;
        parent = ZnodePaths.parentOf(parent)) {
      if (steps.size() == NEW_PARENTS_MAX) {
        throw FieldProblems.bad(
            "parents", "creates at most " + NEW_PARENTS_MAX + " znodes: create an ancestor first");
      }
      steps.addFirst(
          new TreeStep.Create(parent, Bytes.EMPTY, Acl.OPEN.entries(), TreeStep.Create.PERSISTENT));
    }
    return steps;
  }

  public void set(Exchange exchange) {
    String path = begin(exchange);
    int version = version(exchange);
    long seen = exchange.query().number("preview_revision", 1, Query.EXACT_MAX, ANY_REVISION);
    bodies.read(
        exchange,
        json -> {
          Bytes data = bodies.data(json);
          List<AclEntry> acl = ImportBody.unmaskedAcl(json);
          json.finish();
          if (data == null && acl == null) {
            throw FieldProblems.bad("data", "is missing: give data, data_base64 or acl");
          }
          List<TreeStep> steps = new ArrayList<>();
          if (data != null) {
            steps.add(new TreeStep.SetData(path, data, version));
          } else if (version != TreeStep.ANY_VERSION) {
            steps.add(new TreeStep.Check(path, version));
          }
          if (acl != null) {
            steps.add(new TreeStep.SetAcl(path, acl, TreeStep.ANY_VERSION));
          }
          submit(
              exchange,
              path,
              seen,
              json,
              reader -> {
                requireValid(reader, acl);
                return steps;
              });
        });
  }

  public void delete(Exchange exchange) {
    exchange.refuseBody();
    String path = begin(exchange);
    TreeStep step = new TreeStep.Delete(path, version(exchange));
    submit(exchange, path, ANY_REVISION, JsonBody.parse(Bytes.EMPTY), _ -> List.of(step));
  }

  private static void requireValid(TreeReader reader, @Nullable List<AclEntry> acl) {
    if (acl != null
        && Acl.requested(acl, reader.access.identities(), Level.NEWEST, reader.meter) == null) {
      throw new ProblemException(Problems.of(new Failure.EditRefused(TreeError.INVALID_ACL), null));
    }
  }

  private static String begin(Exchange exchange) {
    AcceptHeader.json(exchange);
    return TreeTargets.path(exchange);
  }

  private static int version(Exchange exchange) {
    return (int) exchange.query().number("if_version", 0, Integer.MAX_VALUE, TreeStep.ANY_VERSION);
  }

  private void submit(
      Exchange exchange,
      String path,
      long seenRevision,
      JsonBody body,
      Function<TreeReader, List<TreeStep>> plan) {
    TreeReader.read(
        reads,
        exchange,
        List.of(),
        reader -> {
          List<TreeStep> steps = plan.apply(reader);
          steps.forEach(step -> reader.requireRole(Action.of(step), step.path()));
          mutations.submit(
              exchange,
              reader.edit(path, seenRevision, steps),
              body,
              (x, applied, _) ->
                  x.answer(
                      200,
                      applied.revision(),
                      x.json()
                          .begin()
                          .field("path", path)
                          .field("revision", applied.revision())
                          .end()));
        });
  }
}
