package io.lockstep.http.tree;

import io.lockstep.frontend.request.HeaderNames;
import io.lockstep.frontend.request.IdempotencyKey;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.Problems;
import io.lockstep.frontend.request.Query;
import io.lockstep.frontend.resource.AcceptHeader;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.TreeError;
import io.lockstep.kv.command.TreeResult;
import io.lockstep.kv.command.TreeStep;
import io.lockstep.kv.command.Verb;
import io.lockstep.kv.tree.Acl;
import io.lockstep.kv.tree.Znode;
import io.lockstep.kv.tree.ZnodeKind;
import io.lockstep.kv.tree.ZnodePaths;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code /v1/tree/subtrees/{path}}: {@code GET} shows the nodes that a deletion would remove, and
 * {@code DELETE} removes the next of them.
 */
public final class SubtreesResource {
  /** Bounds the size and the work of one command: about 4,000 usual nodes. */
  private static final long STEP_WEIGHT_MAX = 1 << 20;

  private static final int NODE_WEIGHT = 200;

  private final Mutations mutations;
  private final Reads reads;

  public SubtreesResource(Mutations mutations, Reads reads) {
    this.mutations = mutations;
    this.reads = reads;
  }

  public void preview(Exchange exchange) {
    TreeReader.begin(exchange);
    String path = deletablePath(exchange);
    int limit = TreeTargets.limit(exchange.query());
    TreeReader.read(
        reads,
        exchange,
        List.of(TreeReader.onSubtree(Verb.READ, path)),
        reader -> new Preview(reader, path, limit).run());
  }

  public void delete(Exchange exchange) {
    exchange.refuseBody();
    AcceptHeader.json(exchange);
    String path = deletablePath(exchange);
    long seen = exchange.query().revision("preview_revision");
    exchange.query().finish();
    if (seen == 0) {
      throw Query.bad("preview_revision", "is missing: give the revision of a GET of this path");
    }
    TreeReader.read(
        reads,
        exchange,
        List.of(TreeReader.onSubtree(Verb.READ, path), TreeReader.onSubtree(Verb.WRITE, path)),
        reader -> new Step(reader, path, seen).run());
  }

  private static String deletablePath(Exchange exchange) {
    String path = TreeTargets.path(exchange);
    if (ZnodePaths.isBuiltIn(path)) {
      throw refusal(TreeError.BAD_ARGUMENTS);
    }
    return path;
  }

  private static ProblemException refusal(TreeError error) {
    return new ProblemException(Problems.of(new Failure.EditRefused(error), null));
  }

  private static final class Preview {
    private final TreeReader reader;
    private final Znode top;
    private final int limit;
    private final List<Znode> listed = new ArrayList<>();
    private long ephemeral;
    private long denied;

    Preview(TreeReader reader, String path, int limit) {
      this.reader = reader;
      this.top = reader.readable(path);
      this.limit = limit;
    }

    void run() {
      reader.inSteps(new SubtreeWalk(reader, top, this::count)::advance, this::send);
    }

    private boolean count(Znode node, boolean mayDelete) {
      ephemeral += node.kind() == ZnodeKind.EPHEMERAL ? 1 : 0;
      denied += mayDelete ? 0 : 1;
      if (listed.size() < limit) {
        listed.add(node);
      }
      return true;
    }

    private void send() {
      reader.send(
          reader
              .response()
              .then(json -> TreeFields.size(json.field("path", top.path()), reader.sizeOf(top)))
              .then(json -> json.field("ephemeral", ephemeral).field("denied", denied))
              .list("paths", listed, (json, node) -> json.value(node.path())));
    }
  }

  /** Plans one command and submits it. */
  private final class Step {
    private final TreeReader reader;
    private final String path;
    private final long seen;
    private final List<TreeStep> steps = new ArrayList<>();
    private long weight;

    Step(TreeReader reader, String path, long seen) {
      this.reader = reader;
      this.path = path;
      this.seen = seen;
    }

    void run() {
      Znode top = reader.view.tree().node(path);
      if (top == null) {
        submit(true); // A retry gets the answer to its first attempt.
      } else {
        SubtreeWalk walk = new SubtreeWalk(reader, top, this::add);
        reader.inSteps(walk::advance, () -> submit(walk.isComplete()));
      }
    }

    private boolean add(Znode node, boolean mayDelete) {
      if (!mayDelete && !isRetry()) {
        throw refusal(TreeError.NO_AUTH);
      }
      steps.add(new TreeStep.Delete(node.path(), TreeStep.ANY_VERSION));
      Acl ofParent = reader.view.tree().parentOf(node.path()).acl();
      weight +=
          NODE_WEIGHT + node.key().length() + node.acl().weightBytes() + ofParent.weightBytes();
      return weight < STEP_WEIGHT_MAX;
    }

    /** A retry gets the answer to its first attempt, whatever protects the remaining nodes. */
    private boolean isRetry() {
      String key = reader.exchange.single(HeaderNames.IDEMPOTENCY_KEY);
      return key != null
          && reader.view.request(reader.exchange.identity().user(), IdempotencyKey.parse(key))
              != null;
    }

    private void submit(boolean isLast) {
      mutations.submit(
          reader.exchange,
          reader.edit(path, seen, steps),
          Bytes.EMPTY,
          (exchange, applied, result) -> {
            // A stored answer belongs to the first attempt, so these steps are still to do.
            boolean more = !isLast || applied.replayed() && !steps.isEmpty();
            JsonWriter json =
                exchange
                    .json()
                    .begin()
                    .field("deleted", Mutations.expect(TreeResult.Edited.class, result).steps());
            exchange.answer(
                200,
                applied.revision(),
                json.field("more", more).field("revision", applied.revision()).end());
          });
    }
  }
}
