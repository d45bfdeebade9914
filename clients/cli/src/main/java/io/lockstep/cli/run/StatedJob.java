package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What the options of {@code once} or {@code lock} say about their job. */
record StatedJob(
    boolean isLock, ScheduleOptions schedule, @Nullable Duration every, @Nullable String period) {
  /** The request that records a program that cannot start. It takes no grant from another host. */
  ApiRequest failedStart(String name, String owner, int status) {
    Json body = Json.object();
    if (schedule.cron != null && schedule.zone != null) {
      body.put("cron", schedule.cron).put("zone", schedule.zone);
      if (schedule.grace != null) {
        body.put("grace", schedule.grace);
      }
      if (schedule.due != null) {
        body.put("due", schedule.due);
      }
    } else if (period != null) {
      body.put("period", period);
    } else if (!isLock && every != null && every.toMillis() > 0) {
      long now = System.currentTimeMillis();
      body.put("period", Instant.ofEpochMilli(now - now % every.toMillis()).toString());
    }
    return ApiRequest.post("/v1/jobs/" + ApiRequest.escape(name) + ":fail")
        .query("kind", isLock ? "lock" : "once")
        .header("Lockstep-Job", every == null ? "true" : every.toMillis() + "ms")
        .header("Lockstep-Owner", URLEncoder.encode(owner, UTF_8).replace("+", "%20"))
        .header("Lockstep-Result", "failure; exit status " + status)
        .body(body);
  }
}
