package io.lockstep.http.cluster;

import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.JsonWriter;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.Problem.Member;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.RecoveryProblem;
import io.lockstep.frontend.resource.Mutations;
import io.lockstep.frontend.resource.Reads;
import io.lockstep.frontend.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.raft.RecoveryStatus;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberLevels.Blocking;
import java.util.List;
import java.util.stream.Collectors;

/** {@code POST /v1/cluster:upgrade}: raises the cluster's {@link Level}. */
public final class UpgradeResource {
  /** A requested level is capped at this value, which no release supports. */
  private static final int LEVEL_MAX = 1_000_000;

  private static final int JSON_BYTES = 128;

  private final Coordinator coordinator;
  private final Mutations mutations;
  private final Reads reads;

  public UpgradeResource(Coordinator coordinator, Mutations mutations, Reads reads) {
    this.coordinator = coordinator;
    this.mutations = mutations;
    this.reads = reads;
  }

  public void serve(Exchange exchange) {
    exchange.query().finish();
    exchange.body(body -> {
      JsonBody json = JsonBody.parse(body);
      int requested = (int) Math.min(json.number("level", 1, Level.NEWEST), LEVEL_MAX);
      json.finish();
      // The linearizable read ensures that this node knows all members added so far.
      reads.current(
          exchange,
          Need.on(ObjectKind.CLUSTER, Verb.ADMIN),
          (x, view) -> upgrade(x, view, requested, json));
    });
  }

  private void upgrade(Exchange exchange, KvView view, int level, JsonBody json) {
    if (view.level() < Level.OLDEST_SERVED) {
      // Only admin.sock gets here. The leader's migration also takes care of the quota.
      exchange.problem(RecoveryProblem.of(RecoveryStatus.MIGRATING));
    } else if (level <= view.level()) {
      answer(exchange, view.revision(), view.level());
    } else {
      raise(exchange, level, json);
    }
  }

  private void raise(Exchange exchange, int level, JsonBody json) {
    List<Blocking> blocking = coordinator.levels().blocking(level);
    if (blocking.isEmpty()) {
      mutations.submit(
          exchange,
          new Command.RaiseLevel(level),
          json,
          (x, applied, result) -> answer(x, applied.revision(), level));
    } else {
      exchange.problem(tooOld(level, blocking));
    }
  }

  private static Problem tooOld(int level, List<Blocking> blocking) {
    JsonWriter members = new JsonWriter(JSON_BYTES).beginArray();
    blocking.forEach(blocker -> members.value(blocker.member().text()));
    String reasons =
        blocking.stream()
            .map(blocker -> blocker.member() + " (" + blocker.reason() + ")")
            .collect(Collectors.joining(", "));
    return Problem.of(
            ProblemCode.MEMBER_TOO_OLD,
            "the cluster cannot be upgraded to level "
                + level
                + " because of "
                + reasons
                + ": start these members with a version that supports the level, or remove them")
        .with(new Member.Json("members", members.endArray()));
  }

  private static void answer(Exchange exchange, long revision, int level) {
    exchange.answer(200, revision, exchange.json().begin().field("level", level).end());
  }
}
