package io.lockstep.cli.backup;

import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Claims periods in the cluster's record of the schedule. A job that shares the name of a more
 * frequent one works without a claim.
 */
final class BackupClaims {
  static final String CLUSTER_HEADER = "Lockstep-Cluster";

  /** The answer to a claim. */
  sealed interface Answer {}

  /**
   * This scheduler takes the backup.
   *
   * @param cluster the id of the cluster
   * @param time the time of the claim, which decides the period
   * @param isAfterRevocation whether the period has a backup, which lacks a revocation
   */
  record Claimed(BackupClaim claim, String cluster, Instant time, boolean isAfterRevocation)
      implements Answer {}

  /**
   * This scheduler has nothing to do for {@code pause}.
   *
   * @param isDone whether the period has its backup. Otherwise another scheduler is taking it, or a
   *     burst of revocations has not ended
   */
  record NotClaimed(boolean isDone, Duration pause) implements Answer {}

  private final BackupHost host;
  private final String place;
  private final BackupPlan plan;
  private final Output output;
  private final Set<String> warned = new HashSet<>();

  BackupClaims(BackupHost host, BackupPlan plan, String place, Output output) {
    this.host = host;
    this.place = place;
    this.plan = plan;
    this.output = output;
  }

  /** A recorded claim lapses after {@code patience}. */
  Answer claim(Duration patience) {
    ApiResponse schedule = schedule();
    if (schedule != null && belongsToAnotherJob(schedule.json())) {
      return new Claimed(
          new NoClaim(), clusterOf(schedule), host.now(), /* isAfterRevocation= */ false);
    }
    Answer answer = request(patience, /* afterRevocation= */ false);
    boolean isDone = answer instanceof NotClaimed other && other.isDone();
    return isDone && schedule != null && schedule.json().flag("lacks_revocation")
        ? request(patience, /* afterRevocation= */ true)
        : answer;
  }

  private Answer request(Duration patience, boolean afterRevocation) {
    Json body =
        Json.object()
            .put("after_revocation", afterRevocation ? true : null)
            .put("every", plan.every().toMillis() + "ms")
            .put("ttl", plan.ttl().toMillis() + "ms");
    ApiRequest request = ApiRequest.post(RecordedClaim.path(plan.name()) + ":claim").body(body);
    long sent = host.nanos();
    ApiResponse response = host.client().http().call(request.retry(ApiRequest.Retry.REPEATABLE));
    Json answer = response.json();
    if (!answer.has("token")) {
      return new NotClaimed(
          answer.text("state").equals("done"), Duration.ofMillis(answer.number("wait_ms")));
    }
    return new Claimed(
        RecordedClaim.start(host, plan, answer.number("token"), sent, patience),
        clusterOf(response),
        Instant.ofEpochMilli(answer.number("time_ms")),
        afterRevocation);
  }

  /** Returns null if there is no schedule yet, or the node cannot show it. */
  private @Nullable ApiResponse schedule() {
    try {
      return host.client().http().call(ApiRequest.get(RecordedClaim.path(plan.name())));
    } catch (LockstepException e) {
      if (e.status() < 400 || e.status() >= 429) {
        throw e;
      }
      return null;
    }
  }

  /**
   * A claim sets the period. With a longer one, the backups of a more frequent job would count as
   * this job's, and the alert would wait too long. So that needs a sign that the old period is no
   * longer wanted: the last backup is this job's own, or no job has worked for a whole new period.
   */
  private boolean belongsToAnotherJob(Json schedule) {
    Duration every = Duration.ofMillis(schedule.number("every_ms"));
    if (every.equals(plan.every())) {
      return false;
    }
    String start = "the schedule '" + plan.name() + "' has a period of " + Durations.format(every);
    boolean isOwn =
        schedule.text("place", "").startsWith(RecordedClaim.publishable(place + "/lockstep-"));
    if (isOwn
        || plan.every().compareTo(every) < 0
        || schedule.number("idle_ms") > plan.every().toMillis()) {
      warnOnce(
          start
              + ", which this job changes to "
              + Durations.format(plan.every())
              + ". If another job needs the old period, give one of them its own --name");
      return false;
    }
    warnOnce(
        start
            + " from another job. This job takes its backups, but the cluster does not record"
            + " them: give it its own --name. If the other job has ended, run"
            + " 'lockstep backup retire "
            + plan.name()
            + "'");
    return true;
  }

  /** The id becomes part of a file name, so any other text counts as unknown. */
  private static String clusterOf(ApiResponse response) {
    return response
        .header(CLUSTER_HEADER)
        .filter(id -> id.matches("[0-9a-f]{32}"))
        .orElse("0".repeat(32));
  }

  private void warnOnce(String warning) {
    if (warned.add(warning)) {
      output.warn(warning);
    }
  }

  /** The cluster learns nothing about this backup. */
  private record NoClaim() implements BackupClaim {
    @Override
    public void begins(String step) {}

    @Override
    public void check() {}

    @Override
    public void failed(String reason, boolean retries) {}

    @Override
    public void saved(long revision, Instant time, String place) {}

    @Override
    public void close() {}
  }
}
