package io.lockstep.http.cluster;

import io.lockstep.http.request.JsonBody;
import io.lockstep.http.request.JsonWriter;
import io.lockstep.http.request.Problem;
import io.lockstep.http.request.Problem.Member;
import io.lockstep.http.request.ProblemCode;
import io.lockstep.http.resource.Mutations;
import io.lockstep.http.resource.Reads;
import io.lockstep.http.server.Exchange;
import io.lockstep.kv.KvView;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Need;
import io.lockstep.kv.command.ObjectKind;
import io.lockstep.kv.command.Verb;
import io.lockstep.service.Coordinator;
import io.lockstep.service.MemberReports;
import io.lockstep.service.MemberReports.Blocking;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@code POST /v1/cluster:upgrade}: raises the cluster's {@link Level}. */
public final class UpgradeResource {
  /** A requested level is capped at this value, which no release supports. */
  private static final int LEVEL_MAX = 1_000_000;

  /** Stands for the highest level that all members support, if the request names no level. */
  private static final int HIGHEST = 0;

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
    exchange.body(
        body -> {
          JsonBody json = JsonBody.parse(body);
          int requested = (int) Math.min(json.number("level", Level.FIRST, HIGHEST), LEVEL_MAX);
          json.finish();
          // The linearizable read ensures that this node knows all members added so far.
          reads.current(
              exchange,
              Need.on(ObjectKind.CLUSTER, Verb.ADMIN),
              (x, view) -> upgrade(x, view, requested, json));
        });
  }

  private void upgrade(Exchange exchange, KvView view, int requested, JsonBody json) {
    MemberReports reports = coordinator.reports();
    int level = requested == HIGHEST ? highest(view, reports.levelOfAll()) : requested;
    if (level <= view.level()) {
      answer(exchange, view.revision(), view.level());
      return;
    }
    List<Blocking> blocking = reports.blocking(level);
    Problem refusal = blocking.isEmpty() ? quotaRefusal(view, level) : tooOld(level, blocking);
    if (refusal == null) {
      mutations.submit(
          exchange,
          new Command.RaiseLevel(level),
          json,
          (x, applied, result) -> answer(x, applied.revision(), level));
    } else {
      exchange.problem(refusal);
    }
  }

  /**
   * Returns the highest level that all members support. If the cluster already has that level,
   * returns the next one, if any, so that the response names the members that do not support it.
   */
  static int highest(KvView view, int supported) {
    return supported > view.level() ? supported : Math.min(view.level() + 1, Level.NEWEST);
  }

  /** A higher level can count more of the state. Returns null if the quota has room for that. */
  private static @Nullable Problem quotaRefusal(KvView view, int level) {
    long quota = view.limits().quotaBytes();
    long added = view.bytesAddedAt(level);
    long history = view.events().weightBytes();
    long withoutHistory = view.usedBytes() - history + added;
    long used = withoutHistory + Math.min(history, view.limits().historyBytesMax());
    if (quota == 0 || added == 0 || used <= quota) {
      return null;
    }
    // The history takes a quarter of the new quota, and the state needs some room to grow.
    long mebibytes = ((withoutHistory + withoutHistory / 2) >> 20) + 1;
    return Problem.of(
            ProblemCode.QUOTA_EXCEEDED,
            ("level %s counts more of the state, which would then exceed the quota by %s %%."
                    + " The state and its history need a quota of %3$s MiB: if each node has twice"
                    + " that heap, run 'lockstep limits set quota_bytes=%3$sMiB',"
                    + " and upgrade again")
                .formatted(level, Math.ceilDiv((used - quota) * 100, quota), mebibytes))
        .with("used", used)
        .with("limit", quota);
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
