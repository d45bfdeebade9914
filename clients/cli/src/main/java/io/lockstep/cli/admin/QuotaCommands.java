package io.lockstep.cli.admin;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the quotas of prefixes and users, and for their usage. */
public final class QuotaCommands {
  private QuotaCommands() {}

  /** The options that name a prefix or a user. */
  abstract static class OfSubject extends AdminCommand {
    @Option(
        names = "--prefix",
        paramLabel = "PREFIX",
        description = "The key prefix that the quota applies to, such as team-a/.")
    @Nullable String prefix;

    @Option(names = "--user", paramLabel = "USER", description = "The name of the user.")
    @Nullable String user;

    final String target() {
      if (prefix != null && user == null) {
        return path("/v1/quotas/prefixes", prefix);
      }
      if (user != null && prefix == null) {
        return path("/v1/quotas/users", user);
      }
      throw CommandException.usage("give either --prefix or --user");
    }

    final String subject() {
      return prefix == null ? "the user " + user : "the prefix " + prefix;
    }
  }

  /** {@code quota set}. */
  @Command(
      description = "Replace the quota of a key prefix or a user.",
      footer = {
        "",
        "Without --keep-others, the command removes the limits that you leave out, and names them.",
        "",
        "Examples:",
        "  lockstep quota set --prefix team-a/ --keys 100000 --bytes 64MiB",
        "  lockstep quota set --user team-a --leases 1000 --requests-per-second 500"
      })
  public static final class Put extends OfSubject {
    @Option(
        names = "--keys",
        paramLabel = "N",
        description = "For a prefix: the maximum number of keys.")
    @Nullable Long keys;

    @Option(
        names = "--bytes",
        paramLabel = "SIZE",
        description = "For a prefix: the maximum size of keys and values, such as 64MiB.")
    @Nullable String bytes;

    @Option(
        names = "--leases",
        paramLabel = "N",
        description =
            "For a user: the maximum number of leases, including those of locks and of keys with"
                + " a TTL.")
    @Nullable Long leases;

    @Option(
        names = "--locks",
        paramLabel = "N",
        description =
            "For a user: how many locks, elections and semaphores it may hold or wait for.")
    @Nullable Long locks;

    @Option(
        names = "--stored-answers",
        paramLabel = "N",
        description =
            "For a user: how many answers the cluster stores for retries of its requests.")
    @Nullable Long storedAnswers;

    @Option(
        names = "--watches",
        paramLabel = "N",
        description = "For a user: the maximum number of open watches on each node.")
    @Nullable Long watches;

    @Option(
        names = "--requests-per-second",
        paramLabel = "N",
        description = "For a user: the maximum number of requests per second to each node.")
    @Nullable Long requestsPerSecond;

    @Option(
        names = "--open-requests",
        paramLabel = "N",
        description =
            "For a user: the maximum number of requests without a response yet, on each node.")
    @Nullable Long openRequests;

    @Option(
        names = "--object-bytes",
        paramLabel = "SIZE",
        description =
            "For a user: the maximum size of its sequences, fences, latches, finished periods,"
                + " pools of worker ids and groups of shards.")
    @Nullable String objectBytes;

    @Option(
        names = "--history-bytes",
        paramLabel = "SIZE",
        description =
            "For a prefix or a user: how much its writes may add to the history of changes in ten"
                + " minutes.")
    @Nullable String historyBytes;

    @Option(
        names = "--keep-others",
        description = "Change only the limits that you give, and keep the others.")
    boolean keepOthers;

    @Override
    protected int run() {
      String target = target();
      boolean hasPrefixLimit = keys != null || bytes != null;
      boolean hasUserLimit =
          Stream.of(
                  leases,
                  locks,
                  storedAnswers,
                  watches,
                  requestsPerSecond,
                  openRequests,
                  objectBytes)
              .anyMatch(Objects::nonNull);
      if (prefix != null && (hasUserLimit || !hasPrefixLimit && historyBytes == null)) {
        throw CommandException.usage(
            "a prefix takes --keys, --bytes or --history-bytes, and no other limit");
      }
      if (user != null && (hasPrefixLimit || !hasUserLimit && historyBytes == null)) {
        throw CommandException.usage(
            "a user takes --leases, --locks, --stored-answers, --watches, --requests-per-second,"
                + " --open-requests, --object-bytes or --history-bytes, and no other limit");
      }
      Json limits =
          Json.object()
              .put("keys", keys)
              .put("bytes", size(bytes))
              .put("leases", leases)
              .put("locks", locks)
              .put("stored_answers", storedAnswers)
              .put("watches", watches)
              .put("requests_per_second", requestsPerSecond)
              .put("open_requests", openRequests)
              .put("object_bytes", size(objectBytes))
              .put("history_bytes", size(historyBytes));
      Map<String, Json> others = new LinkedHashMap<>(presentLimits());
      others.keySet().removeIf(limits::has);
      if (keepOthers) {
        others.forEach(limits::put);
      }
      output().result(put(target, limits), "Set the quota of " + subject() + ".");
      if (!keepOthers && !others.isEmpty()) {
        output().warn("removed " + options(others) + ". To keep such limits, add --keep-others");
      }
      return ExitStatus.OK;
    }

    private Map<String, Json> presentLimits() {
      String kind = prefix == null ? "user" : "prefix";
      for (Json row : get("/v1/quotas").list(prefix == null ? "users" : "prefixes")) {
        if (row.has(kind)
            && row.text(kind).equals(prefix == null ? user : prefix)
            && row.has("quota")) {
          return row.get("quota").fields();
        }
      }
      return Map.of();
    }

    /** The options that set these limits again. */
    private static String options(Map<String, Json> limits) {
      return limits.entrySet().stream()
          .map(limit -> "--" + limit.getKey().replace('_', '-') + " " + limit.getValue())
          .collect(Collectors.joining(" "));
    }

    /** A size for JSON: a number, or text with a unit. */
    private static @Nullable Object size(@Nullable String text) {
      return text != null && text.matches("[0-9]{1,18}") ? Long.valueOf(text) : text;
    }
  }

  /** {@code quota remove}. */
  @Command(description = "Remove the quota of a key prefix or a user.")
  public static final class Remove extends OfSubject {
    @Override
    protected int run() {
      output().result(delete(target()), "Removed the quota of " + subject() + ".");
      return ExitStatus.OK;
    }
  }

  /** {@code quota list}. */
  @Command(description = "List the quotas with their usage.")
  public static final class ListAll extends AdminCommand {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      UsageTables.print(
          output(), get("/v1/quotas", consistency), "There are no quotas that you may see.");
      return ExitStatus.OK;
    }
  }

  /** {@code usage}. */
  @Command(description = "Show the largest key prefixes and users, and their quotas.")
  public static final class Usage extends AdminCommand {
    @Parameters(
        paramLabel = "PREFIX",
        arity = "0..1",
        description = "The key prefix whose folders to list. Default: all keys.")
    String prefix = "";

    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      Json usage = send(consistency.addTo(ApiRequest.get("/v1/usage").query("prefix", prefix)));
      UsageTables.print(output(), usage, "There are no folders of keys that you may see.");
      return ExitStatus.OK;
    }
  }
}
