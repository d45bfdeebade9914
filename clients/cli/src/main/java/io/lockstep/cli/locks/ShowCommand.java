package io.lockstep.cli.locks;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.Color;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the holders, waiters and former holders of a lock, an election or a semaphore. */
public abstract class ShowCommand extends AdminCommand {
  private static final Duration PROBLEMS_TIMEOUT_MAX = Duration.ofSeconds(5);

  @Parameters(paramLabel = "NAME", description = "The name.")
  String name = "";

  @Mixin final StaleOption consistency = new StaleOption();

  private final String kind;

  ShowCommand(String kind) {
    this.kind = kind;
  }

  /** {@code locks show}. */
  @Command(description = "Show the holders, waiters and former holders of a lock.")
  public static final class OfLock extends ShowCommand {
    public OfLock() {
      super("lock");
    }
  }

  /** {@code elections show}. */
  @Command(description = "Show the leader, candidates and former leaders of an election.")
  public static final class OfElection extends ShowCommand {
    public OfElection() {
      super("election");
    }
  }

  /** {@code semaphores show}. */
  @Command(description = "Show the holders, waiters and former holders of a semaphore.")
  public static final class OfSemaphore extends ShowCommand {
    public OfSemaphore() {
      super("semaphore");
    }
  }

  @Override
  protected final int run() {
    String target = "/v1/" + kind + "s/" + ApiRequest.escape(name);
    Json status = status(target);
    List<Json> history = get(target + "?history=true", consistency).list("history");
    List<String> warnings = problems();
    if (output().isJson()) {
      output().json(status.put("history", history).put("warnings", warnings));
      return ExitStatus.OK;
    }
    output().line("'" + name + "' " + summary(status) + ".");
    if (status.has("refused")) {
      output()
          .line(
              "It has refused "
                  + Text.count(status.number("refused"), "attempt")
                  + " since it was last free.");
    }
    warnings.forEach(warning -> output().line(Color.YELLOW, warning));
    printHolders(status);
    printWaiters(status);
    printHistory(history);
    return ExitStatus.OK;
  }

  /** The node's descriptions of the problems of this name. Their lack does not fail the command. */
  private List<String> problems() {
    ApiRequest request =
        ApiRequest.get("/v1/lock-reports/problems").query("kind", kind).query("name", name);
    Duration timeout = Collections.min(List.of(settings().timeout(), PROBLEMS_TIMEOUT_MAX));
    Json report;
    try {
      report = api().call(request.query("consistency", "stale").timeout(timeout)).json();
    } catch (UnavailableException e) {
      return List.of("The locks could not be checked (" + e.code() + "). Try 'lockstep locks'.");
    } catch (LockstepException refused) {
      return List.of();
    }
    List<String> texts = new ArrayList<>();
    report.list("items").forEach(item -> texts.add(item.text("text") + "."));
    if (report.flag("more") || !report.flag("complete")) {
      texts.add("The node has stopped its search at a limit, so it may have missed a problem.");
    }
    return List.copyOf(texts);
  }

  private Json status(String target) {
    try {
      return get(target, consistency);
    } catch (LockstepException e) {
      if (!e.code().equals("election-vacant")) {
        throw e;
      }
      return Json.object().put("name", name).put("state", "vacant");
    }
  }

  private static String summary(Json status) {
    if (status.has("limit")) {
      return "has "
          + status.number("permits_held")
          + " of "
          + status.number("limit")
          + " permits in use";
    }
    return switch (status.text("state")) {
      case "held" -> "is held in " + Fields.text(status, "mode") + " mode";
      case "elected" ->
          "has a leader with the value '" + Fields.preview(Fields.bytes(status, "value")) + "'";
      case "vacant" -> "has no leader";
      case "lock-delay" -> "stays closed for " + Fields.duration(status, "opens_in_ms");
      default -> "is " + status.text("state");
    };
  }

  private void printHolders(Json status) {
    List<Json> holders = status.has("token") ? List.of(status) : status.list("holders");
    Table table = new Table("HOLDER", "USER", "TOKEN", "HELD", "EXPIRES", "LEASE", "GRANT");
    for (Json holder : holders) {
      table.row(
          Fields.text(holder, "owner"),
          Fields.text(holder, "user"),
          Fields.text(holder, "token"),
          Fields.duration(holder, "held_for_ms"),
          Fields.duration(holder, "expires_in_ms"),
          Fields.text(holder, "lease"),
          holder.has("permits") ? request(holder) : Fields.text(status, "mode"));
    }
    print(table, holders.size(), status.number("holder_count", 0));
  }

  private void printWaiters(Json status) {
    List<Json> waiters = status.list(status.has("candidates") ? "candidates" : "queue");
    Table table = new Table("WAITER", "USER", "WAITING", "CONNECTED", "REQUEST");
    for (Json waiter : waiters) {
      table.row(
          Fields.text(waiter, "owner"),
          Fields.text(waiter, "user"),
          Fields.duration(waiter, "age_ms"),
          waiter.flag("away") ? "no" : "yes",
          request(waiter));
    }
    print(table, waiters.size(), status.number("queue_length", 0));
  }

  private static String request(Json client) {
    if (client.has("permits")) {
      return Text.count(client.number("permits"), "permit");
    }
    return client.has("priority")
        ? "priority " + client.number("priority")
        : Fields.text(client, "mode");
  }

  /** Prints the newest grant first. */
  private void printHistory(List<Json> history) {
    Table table = new Table("FORMER HOLDER", "USER", "TOKEN", "HELD", "ENDED", "CAUSE");
    for (int i = history.size() - 1; i >= 0; i--) {
      Json grant = history.get(i);
      table.row(
          Fields.text(grant, "owner"),
          Fields.text(grant, "user"),
          Fields.text(grant, "token"),
          Fields.duration(grant, "held_for_ms"),
          Fields.duration(grant, "ended_ms_ago") + " ago",
          grant.text("end") + (grant.has("reason") ? ": " + grant.text("reason") : ""));
    }
    print(table, history.size(), 0);
  }

  private void print(Table table, int rows, long total) {
    if (rows > 0) {
      output().line("");
      output().print(table);
    }
    if (total > rows) {
      output().line("and " + (total - rows) + " more");
    }
  }
}
