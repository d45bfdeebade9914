package io.lockstep.cli.locks;

import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.KeyRequests;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Table;
import io.lockstep.cli.common.Times;
import io.lockstep.cli.history.ChangeListCommand;
import io.lockstep.cli.history.Pages;
import io.lockstep.cli.history.PastPoint;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Json;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists the grants and the failed waits that the cluster's history has. */
public abstract class GrantHistoryCommand extends ChangeListCommand {
  @Parameters(paramLabel = "NAME", description = "The name, or with --prefix its start.")
  String name = "";

  @Option(names = "--prefix", description = "List all names that start with NAME.")
  boolean prefix;

  @Option(
      names = "--until",
      paramLabel = "WHEN",
      description =
          "Ignore what happened after this point, which has the same forms as --since (default:"
              + " now).")
  @Nullable String until;

  @Mixin final StaleOption consistency = new StaleOption();

  private final String kind;

  GrantHistoryCommand(String kind) {
    this.kind = kind;
  }

  /** {@code lockstep locks history}. */
  @Command(
      description = "List the grants of a lock with their times, the newest first.",
      footer = "Example: lockstep locks history backup --since 12h")
  public static final class OfLock extends GrantHistoryCommand {
    public OfLock() {
      super("lock");
    }
  }

  /** {@code lockstep elections history}. */
  @Command(
      description = "List the leaders of an election with their times, the newest first.",
      footer = "Example: lockstep elections history scheduler --since 12h")
  public static final class OfElection extends GrantHistoryCommand {
    public OfElection() {
      super("election");
    }
  }

  /** {@code lockstep semaphores history}. */
  @Command(
      description = "List the grants of a semaphore with their times, the newest first.",
      footer = "Example: lockstep semaphores history builds --since 12h")
  public static final class OfSemaphore extends GrantHistoryCommand {
    public OfSemaphore() {
      super("semaphore");
    }
  }

  @Override
  protected final ApiRequest request() {
    return consistency.addTo(
        KeyRequests.of(ApiRequest::get, "/v1/changes/", Bytes.of(name))
            .query("kind", kind)
            .query("prefix", prefix ? "true" : null));
  }

  @Override
  protected final @Nullable String end(Times times) {
    return until == null
        ? null
        : Pages.firstChangeAfter(api(), this::request, PastPoint.parse("--until", until, times))
            .map(change -> change.number("revision") + ".0")
            .orElse(null);
  }

  @Override
  protected final Table table(Json response, Times times) {
    Table table =
        new Table("NAME", "OWNER", "TOKEN", "REQUESTED", "WAITED", "HELD", "END", "RESULT");
    for (Json change : response.list("changes")) {
      boolean isHeld = change.text("type").equals("granted");
      long millis = change.number("waited_ms") + (isHeld ? 0 : change.number("held_ms", 0));
      String end = isHeld ? "still held" : change.text("type").replace('_', ' ');
      table.row(
          Fields.bytes(change, "name").toString(),
          Fields.text(change, "owner"),
          Fields.text(change, "token"),
          times.format(Instant.parse(change.text("time")).minusMillis(millis)),
          Fields.duration(change, "waited_ms"),
          Fields.duration(change, "held_ms"),
          end + (change.has("reason") ? ": " + change.text("reason") : ""),
          Fields.result(change));
    }
    return table;
  }
}
