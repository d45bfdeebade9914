package io.lockstep.cli.admin;

import io.lockstep.cli.common.Text;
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

/** Warns about the groups in which nobody works on some shards. */
final class ShardWarnings {
  private static final int NAMED_GROUPS_MAX = 10;

  /** A page can be empty although more follow, so this bounds the time of the command. */
  private static final int PAGES_MAX = 10;

  private static final Duration TIMEOUT_MAX = Duration.ofSeconds(5);

  /** A field that counts shards, and its description. */
  private record Problem(String field, String text) {}

  private static final List<Problem> PROBLEMS =
      List.of(
          new Problem("unowned", "unowned"),
          new Problem("overdue", "overdue"),
          new Problem("failing", "failing"),
          new Problem("given_back", "given-back"),
          new Problem("long_reserved", "long-reserved"));

  private final HttpApi api;
  private final Duration timeout;

  ShardWarnings(HttpApi api, Duration timeout) {
    this.api = api;
    this.timeout = Collections.min(List.of(timeout, TIMEOUT_MAX));
  }

  /** Never fails. The list is empty if the user may not list the groups. */
  List<String> read() {
    try {
      return readPages();
    } catch (UnavailableException e) {
      return List.of(
          "The groups of shards could not be checked (" + e.code() + "). Try 'lockstep shards'.");
    } catch (LockstepException refused) {
      return List.of();
    }
  }

  private List<String> readPages() {
    List<String> warnings = new ArrayList<>();
    String after = null;
    for (int pages = 0; pages < PAGES_MAX; pages++) {
      Json page = page(after);
      page.list("items").forEach(group -> addWarning(group, warnings));
      if (warnings.size() > NAMED_GROUPS_MAX) {
        warnings.subList(NAMED_GROUPS_MAX, warnings.size()).clear();
        warnings.add("More groups of shards have problems. 'lockstep shards' lists all groups.");
        return warnings;
      } else if (!page.flag("more")) {
        return warnings;
      }
      after = page.text("next");
    }
    warnings.add("Not all groups of shards were checked. 'lockstep shards' lists all groups.");
    return warnings;
  }

  /** The status is one node's view, so a stale read is enough. */
  private Json page(@Nullable String after) {
    ApiRequest request = ApiRequest.get("/v1/shards?problems").query("consistency", "stale");
    return api.call(request.query("after", after).timeout(timeout)).json();
  }

  private static void addWarning(Json group, List<String> warnings) {
    List<String> counts = new ArrayList<>();
    for (Problem problem : PROBLEMS) {
      long count = group.number(problem.field, 0);
      if (count > 0 && !(problem.field.equals("unowned") && group.has("starts_in_ms"))) {
        counts.add(Text.count(count, problem.text + " shard"));
      }
    }
    if (!counts.isEmpty()) {
      String remedy =
          group.number("worker_count") == 0
              ? "It has no worker: start one, or delete the group with 'lockstep shards delete'."
              : "'lockstep shards show GROUP' has the details.";
      String name = group.text("name", group.text("name_b64", ""));
      warnings.add("The group '" + name + "' has " + String.join(", ", counts) + ". " + remedy);
    }
  }
}
