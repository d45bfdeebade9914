package io.lockstep.http.tree;

import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.http.keys.RevertTarget;
import io.lockstep.kv.apply.ZnodeRevertPlan;
import io.lockstep.kv.apply.ZnodeRevertStep;
import io.lockstep.kv.command.AppliedResult;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Command.RevertNodes;
import io.lockstep.kv.command.RestoreBatch;
import io.lockstep.kv.command.Result;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.ZnodePaths;
import java.util.List;
import java.util.Objects;

/**
 * {@code /v1/tree/revert/{path}}: {@code GET} shows how a subtree differs from an earlier revision,
 * and {@code POST} returns its next nodes to that revision.
 */
public final class ZnodeRevertResource {
  private final Mutations mutations;
  private final Reads reads;

  public ZnodeRevertResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  public void preview(Exchange exchange) {
    TreeReader.begin(exchange);
    String path = TreeTargets.path(exchange);
    RevertTarget target = RevertTarget.of(exchange);
    boolean onlyDeleted = exchange.query().flag("only_deleted");
    int limit = TreeTargets.limit(exchange.query());
    TreeReader.read(
        reads,
        exchange,
        List.of(TreeReader.onSubtree(Verb.READ, path)),
        reader -> new ZnodeRevertPreview(reader, path, target, limit, onlyDeleted).run());
  }

  public void revert(Exchange exchange) {
    AcceptHeader.json(exchange);
    String path = TreeTargets.path(exchange);
    boolean all = exchange.query().flag("all");
    boolean onlyDeleted = exchange.query().flag("only_deleted");
    exchange.query().finish();
    if (path.equals(ZnodePaths.ROOT) && !all) {
      throw new ProblemException(
          ProblemCode.PREFIX_IS_EVERYTHING,
          "the root reverts the whole tree: add all=true to confirm");
    }
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      ZnodeRevertPlan.Target target =
          new ZnodeRevertPlan.Target(
              path, json.number("to_revision", 1), json.number("preview_revision", 1));
      String from = Objects.requireNonNullElse(json.text("from"), path);
      json.finish();
      if (!ZnodePaths.isValid(from) || !ZnodePaths.isWithin(from, path)) {
        throw FieldProblems.bad("from", "must be the field 'next' of the previous response");
      }
      if (target.previewRevision() < target.revision()) {
        throw FieldProblems.bad("preview_revision", "must not be less than to_revision");
      }
      TreeReader.read(
          reads,
          exchange,
          List.of(TreeReader.onSubtree(Verb.READ, path), TreeReader.onSubtree(Verb.WRITE, path)),
          reader -> new Step(reader, target, from, json, onlyDeleted).run());
    });
  }

  /** Plans one command and submits it. */
  private final class Step {
    private final TreeReader reader;
    private final ZnodeRevertPlan.Target target;
    private final String from;
    private final JsonBody body;
    private final boolean onlyDeleted;
    private final ZnodeRevertPlan plan;
    private final ZnodeRevertStep step = new ZnodeRevertStep();
    private final ZnodeRevertTotals totals = new ZnodeRevertTotals();

    Step(
        TreeReader reader,
        ZnodeRevertPlan.Target target,
        String from,
        JsonBody body,
        boolean onlyDeleted) {
      RevertTarget.requireInHistory(reader.view, target.revision());
      RevertTarget.requireInHistory(reader.view, target.previewRevision());
      this.reader = reader;
      this.target = target;
      this.from = from;
      this.body = body;
      this.onlyDeleted = onlyDeleted;
      this.plan = reader.plan(target, from);
    }

    void run() {
      reader.inSteps(() -> plan.advance(ZnodeRevertStep.PATHS_MAX, this::take), this::submit);
    }

    private boolean take(ZnodeRevertPlan.Change change) {
      return switch (change) {
        case ZnodeRevertPlan.Restore restore ->
            (onlyDeleted && restore.isUpdate()) || step.add(restore);
        case ZnodeRevertPlan.Skip skip -> {
          totals.add(skip);
          yield true;
        }
      };
    }

    private void submit() {
      Exchange exchange = reader.exchange;
      Command command =
          new RevertNodes(
              new RestoreBatch(
                  target.path(),
                  plan.position() == null ? 0 : target.revision(),
                  reader.view.revision(),
                  exchange.address(),
                  reader.access.identities(),
                  step.nodes()));
      // A long history must not use up the time that the commit needs.
      exchange.restartTimeout();
      mutations.submit(exchange, command, body, this::respond);
    }

    private void respond(Exchange exchange, AppliedResult applied, Result.Success result) {
      totals.add(Mutations.expect(Result.Reverted.class, result));
      JsonWriter json = totals.write(exchange.json().begin());
      // The stored answer belongs to the first attempt, so the nodes of this plan are still to do.
      String next = applied.replayed() && !step.nodes().isEmpty() ? from : plan.position();
      if (next != null) {
        json.field("next", next);
      }
      exchange.answer(200, applied.revision(), json.field("revision", applied.revision()).end());
    }
  }
}
