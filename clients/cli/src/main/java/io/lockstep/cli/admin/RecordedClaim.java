package io.lockstep.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.settings.Secrets;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A claim in the cluster's record of the schedule, which also gets the outcome. */
final class RecordedClaim implements BackupClaim {
  private static final int TEXT_BYTES_MAX = 256;

  private final HttpApi api;
  private final BackupPlan plan;
  private final long token;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** When the last successful claim or renewal was sent. */
  private volatile long renewedNanos;

  private volatile boolean lost;

  private RecordedClaim(HttpApi api, BackupPlan plan, long token, long sentNanos) {
    this.api = api;
    this.plan = plan;
    this.token = token;
    this.renewedNanos = sentNanos;
  }

  /** Starts to renew a claim whose request was sent at {@code sentNanos}. */
  static RecordedClaim start(HttpApi api, BackupPlan plan, long token, long sentNanos) {
    RecordedClaim claim = new RecordedClaim(api, plan, token, sentNanos);
    Thread renewer = new Thread(claim::renewUntilClosed, "backup-claim");
    renewer.setDaemon(true);
    renewer.start();
    return claim;
  }

  /** The path of a schedule. */
  static String path(String name) {
    return AdminCommand.path("/v1/backup-schedules", name);
  }

  private void renewUntilClosed() {
    try {
      while (!lost && !closed.await(plan.ttl().toMillis() / 4, TimeUnit.MILLISECONDS)) {
        renew();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IllegalStateException clientIsClosed) {
      lost = true;
    }
  }

  private void renew() {
    long sent = System.nanoTime();
    try {
      api.call(
          report(Json.object().put("state", "working")).attemptTimeout(plan.ttl().dividedBy(4)));
      renewedNanos = sent;
    } catch (LockstepException e) {
      // After another failure, the next renewal may succeed in time.
      if (e.code().equals("grant-lost")) {
        lost = true;
      }
    }
  }

  @Override
  public void check() {
    if (lost || System.nanoTime() - renewedNanos > plan.ttl().toNanos()) {
      throw BackupClaim.lost();
    }
  }

  @Override
  public void failed(String reason, boolean retries) {
    String state = retries ? "retrying" : "failed";
    api.call(report(Json.object().put("state", state).put("reason", publishable(reason))));
  }

  @Override
  public void saved(long revision, Instant time, String place) {
    Json saved = Json.object().put("state", "saved").put("revision", revision);
    api.call(report(saved.put("time_ms", time.toEpochMilli()).put("place", publishable(place))));
  }

  private ApiRequest report(Json body) {
    return ApiRequest.post(path(plan.name()) + ":report")
        .body(body.put("token", token))
        .retry(ApiRequest.Retry.REPEATABLE);
  }

  /** The text without secrets, cut to the length that the cluster stores. */
  private static String publishable(String text) {
    ByteBuffer bytes = ByteBuffer.allocate(TEXT_BYTES_MAX);
    UTF_8
        .newEncoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .encode(CharBuffer.wrap(Secrets.hide(text)), bytes, true);
    return UTF_8.decode(bytes.flip()).toString();
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
