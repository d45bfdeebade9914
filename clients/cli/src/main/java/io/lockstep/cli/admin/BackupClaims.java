package io.lockstep.cli.admin;

import io.lockstep.cli.common.Output;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiResponse;
import io.lockstep.client.Claim;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Claims periods in the best way that the cluster allows: in its record of the schedule; below
 * level 5 with {@code once}; and if that is refused, without any claim.
 */
final class BackupClaims {
  static final String CLUSTER_HEADER = "Lockstep-Cluster";

  private static final List<String> WITHOUT_SCHEDULES = List.of("level-too-low", "no-such-route");

  /** The answer to a claim. */
  sealed interface Answer {}

  /**
   * This scheduler takes the backup.
   *
   * @param cluster the id of the cluster
   * @param time the time of the claim, which decides the period
   */
  record Claimed(BackupClaim claim, String cluster, Instant time) implements Answer {}

  /**
   * This scheduler has nothing to do for {@code pause}.
   *
   * @param isDone whether the period has its backup. Otherwise another scheduler is taking it
   */
  record NotClaimed(boolean isDone, Duration pause) implements Answer {}

  private final Lockstep lockstep;
  private final BackupPlan plan;
  private final Output output;
  private final Set<String> warned = new HashSet<>();

  BackupClaims(Lockstep lockstep, BackupPlan plan, Output output) {
    this.lockstep = lockstep;
    this.plan = plan;
    this.output = output;
  }

  Answer claim() {
    Json body =
        Json.object()
            .put("every", plan.every().toMillis() + "ms")
            .put("ttl", plan.ttl().toMillis() + "ms");
    ApiRequest request = ApiRequest.post(RecordedClaim.path(plan.name()) + ":claim").body(body);
    long sent = System.nanoTime();
    ApiResponse response;
    try {
      response = lockstep.http().call(request.retry(ApiRequest.Retry.REPEATABLE));
    } catch (LockstepException e) {
      if (!WITHOUT_SCHEDULES.contains(e.code())) {
        throw e;
      }
      return claimWithOnce(clusterOf(e.response().orElseThrow(() -> e)));
    }
    Json answer = response.json();
    if (!answer.has("token")) {
      return new NotClaimed(
          answer.text("state").equals("done"), Duration.ofMillis(answer.number("wait_ms")));
    }
    return new Claimed(
        RecordedClaim.start(lockstep.http(), plan, answer.number("token"), sent),
        clusterOf(response),
        Instant.ofEpochMilli(answer.number("time_ms")));
  }

  private Answer claimWithOnce(String cluster) {
    warnOnce(
        "the cluster is below level 5, so it does not record backups, and neither 'lockstep status'"
            + " nor an alert reports a missing one: upgrade the nodes, and run 'lockstep upgrade'");
    Instant now = Instant.now();
    String name = "lockstep-backup/" + plan.name();
    try {
      Claim claim = lockstep.once(name, plan.periodOf(now).toString()).ttl(plan.ttl()).claim();
      return new Claimed(new UnrecordedClaim(claim), cluster, now);
    } catch (LockstepException e) {
      if (e.code().equals("period-done")) {
        return new NotClaimed(true, plan.untilNextPeriod(now));
      }
      if (e.code().equals("period-running")) {
        return new NotClaimed(false, Duration.ofMillis(e.problem().number("expires_in_ms", 0)));
      }
      // A client without credentials gets 401 if the user anonymous lacks the permission.
      if (e.status() != 401 && e.status() != 403 && !e.code().endsWith("quota-exceeded")) {
        throw e;
      }
      warnOnce(
          "each scheduler with a folder of its own takes a backup, because the cluster refuses the"
              + " claim of '"
              + name
              + "': "
              + e.code()
              + ". It needs the permissions once:write and lease:write, and room in the quotas");
      return new Claimed(new UnrecordedClaim(null), cluster, now);
    }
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

  /** A claim of {@code once}, or none. The cluster learns only that the period is complete. */
  private record UnrecordedClaim(@Nullable Claim claim) implements BackupClaim {
    @Override
    public void check() {
      if (claim != null && !claim.isHeld()) {
        throw BackupClaim.lost();
      }
    }

    @Override
    public void failed(String reason, boolean retries) {}

    @Override
    public void saved(long revision, Instant time, String place) {
      if (claim != null) {
        claim.complete();
      }
    }

    @Override
    public void close() {
      if (claim != null) {
        claim.close();
      }
    }
  }
}
