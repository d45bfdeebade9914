package io.lockstep.cli.admin;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.HttpApi;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the problems of the locks that the user may read. */
public final class LockWarnings {
  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(5);

  private LockWarnings() {}

  /** With null for both, the warnings cover all kinds and names. */
  public static List<String> read(
      HttpApi api, Duration timeout, @Nullable String kind, @Nullable String name) {
    ApiRequest request =
        ApiRequest.get("/v1/lock-reports/problems")
            .query("consistency", "stale")
            .query("kind", kind)
            .query("name", name);
    Json report;
    try {
      report = api.call(request.timeout(Collections.min(List.of(timeout, TIMEOUT_MAX)))).json();
    } catch (UnavailableException e) {
      return List.of("The locks could not be checked (" + e.code() + "). Try 'lockstep locks'.");
    } catch (LockstepException refused) {
      return List.of();
    }
    List<String> warnings = new ArrayList<>();
    report.list("items").forEach(item -> warnings.add(item.text("text") + "."));
    if (report.has("complete") && !report.flag("complete")) {
      warnings.add(
          "The search for deadlocks has stopped at its limit, so it may have missed some.");
    }
    if (kind == null && name == null && report.flag("jobs_omitted")) {
      warnings.add(
          "In the last day, the cluster has had no room to record a job, so it cannot report that"
              + " job's problems. Use 'lockstep jobs forget' for retired jobs, or raise the"
              + " quota.");
    }
    if (report.flag("more")) {
      warnings.add("Further locks may have problems. Check again when these are solved.");
    }
    return List.copyOf(warnings);
  }
}
