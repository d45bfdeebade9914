package io.lockstep.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.Durations;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.settings.Secrets;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.time.Duration;
import java.time.Instant;

/**
 * A claim in the cluster's record of the schedule, which also gets the outcome. If the work
 * outlasts its patience, the claim reports that and lapses, so that another scheduler can take
 * over. The work goes on, because it may only be slow.
 */
final class RecordedClaim implements BackupClaim {
  private static final int TEXT_BYTES_MAX = 256;

  private final BackupHost host;
  private final HttpApi api;
  private final BackupPlan plan;
  private final long token;

  /** When the last successful claim or renewal was sent. */
  private volatile long renewedNanos;

  private volatile String step = WRITING;
  private volatile boolean lost;
  private volatile boolean lapsed;
  private volatile boolean closed;

  private RecordedClaim(BackupHost host, BackupPlan plan, long token, long sentNanos) {
    this.host = host;
    this.api = host.client().http();
    this.plan = plan;
    this.token = token;
    this.renewedNanos = sentNanos;
  }

  /** Starts to renew a claim whose request was sent at {@code sentNanos}. */
  static RecordedClaim start(
      BackupHost host, BackupPlan plan, long token, long sentNanos, Duration patience) {
    RecordedClaim claim = new RecordedClaim(host, plan, token, sentNanos);
    host.repeat(plan.ttl().dividedBy(4), () -> claim.renew(host.since(sentNanos), patience));
    return claim;
  }

  /** The path of a schedule. */
  static String path(String name) {
    return AdminCommand.path("/v1/backup-schedules", name);
  }

  /** Returns whether the claim needs further renewals. */
  private boolean renew(Duration age, Duration patience) {
    if (closed) {
      return false;
    }
    boolean isLast = age.compareTo(patience) > 0;
    Json body = Json.object().put("state", isLast ? "retrying" : "working");
    if (isLast) {
      body.put(
          "reason", step + " has not ended within " + Durations.format(patience) + ": check it");
    }
    long sent = host.nanos();
    try {
      api.call(report(body).attemptTimeout(plan.ttl().dividedBy(4)));
      renewedNanos = sent;
      lapsed = isLast;
    } catch (LockstepException e) {
      // After another failure, the next renewal may succeed in time.
      lost = e.code().equals("grant-lost");
    } catch (IllegalStateException clientIsClosed) {
      lost = true;
    }
    return !lost && !lapsed;
  }

  @Override
  public void begins(String step) {
    this.step = step;
  }

  @Override
  public void check() {
    if (lost || (!lapsed && host.since(renewedNanos).compareTo(plan.ttl()) > 0)) {
      throw BackupClaim.lost();
    }
  }

  @Override
  public void failed(String reason, boolean retries) {
    String state = retries ? "retrying" : "failed";
    send(Json.object().put("state", state).put("reason", publishable(reason)));
  }

  @Override
  public void saved(long revision, Instant time, String place) {
    Json saved = Json.object().put("state", "saved").put("revision", revision);
    send(saved.put("time_ms", time.toEpochMilli()).put("place", publishable(place)));
  }

  private void send(Json outcome) {
    try {
      api.call(report(outcome));
    } catch (LockstepException e) {
      // After a takeover, the record belongs to the other scheduler.
      if (!lapsed || !e.code().equals("grant-lost")) {
        throw e;
      }
    }
  }

  private ApiRequest report(Json body) {
    return ApiRequest.post(path(plan.name()) + ":report")
        .body(body.put("token", token))
        .retry(ApiRequest.Retry.REPEATABLE);
  }

  /** The text without secrets, cut to the length that the cluster stores. */
  static String publishable(String text) {
    ByteBuffer bytes = ByteBuffer.allocate(TEXT_BYTES_MAX);
    UTF_8
        .newEncoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .encode(CharBuffer.wrap(Secrets.hide(text)), bytes, true);
    return UTF_8.decode(bytes.flip()).toString();
  }

  @Override
  public void close() {
    closed = true;
  }
}
