package io.lockstep.cli.shards;

import io.lockstep.cli.common.AdminCommand;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.Fields;
import io.lockstep.cli.common.StaleOption;
import io.lockstep.cli.common.Text;
import io.lockstep.client.ApiRequest;
import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show and change groups of shards. */
public final class ShardCommands {
  private static final String PATH = "/v1/shards";

  private ShardCommands() {}

  /** {@code shards}. */
  @Command(
      description = "List the groups of shards, or show the owners in one group.",
      footer = "Example: lockstep shards orders")
  public static final class ListOrShow extends AdminCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "GROUP",
        description = "The group to show. Use 'shards show' if it has the name of a subcommand.")
    @Nullable String group;

    @Option(
        names = "--prefix",
        paramLabel = "PREFIX",
        description = "List only the names that start with this text.")
    @Nullable String prefix;

    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      if (group == null) {
        List<Json> items =
            getAll(() -> consistency.addTo(ApiRequest.get(PATH)).query("prefix", prefix), "items");
        output().result(Json.object().put("items", items), ShardOutput.groups(items));
      } else if (prefix == null) {
        ShardOutput.print(get(path(PATH, group), consistency), output());
      } else {
        throw CommandException.usage("GROUP and --prefix exclude each other: give one of them");
      }
      return ExitStatus.OK;
    }
  }

  /** A command whose first argument is a group. */
  abstract static class OfGroup extends AdminCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "The name of the group.")
    String group = "";

    final String target() {
      return path(PATH, group);
    }
  }

  /** {@code shards show}. */
  @Command(
      description = {
        "Show the workers of a group and their shards.",
        "A shard is moving if its owner was asked to release it, and overdue if that was more than"
            + " a ttl ago. A reserved shard waits for the restart of its worker. A worker gives a"
            + " shard back if its work keeps failing. The shard is failing if that happens on every"
            + " worker that can take it. With -o json the result also has the fencing tokens and"
            + " leases."
      })
  public static final class Show extends OfGroup {
    @Mixin final StaleOption consistency = new StaleOption();

    @Override
    protected int run() {
      ShardOutput.print(get(target(), consistency), output());
      return ExitStatus.OK;
    }
  }

  /** {@code shards resize}. */
  @Command(
      description = {
        "Change the number of shards of a group.",
        "The workers stop their tasks for all shards. When the last task has stopped, they"
            + " start again with the new count. 'lockstep shards GROUP' shows which workers"
            + " delay that. Workers that join later must give the new count, or none."
      },
      footer = "Example: lockstep shards resize orders 128")
  public static final class Resize extends OfGroup {
    @Parameters(index = "1", paramLabel = "COUNT", description = "The new number: 1 to 10000.")
    int count;

    @Option(
        names = "--keep-tasks",
        description =
            "Stop only the tasks whose shards end or move. The other tasks keep their old"
                + " LOCKSTEP_SHARD_COUNT, so use this option only for work that does not depend on"
                + " the count.")
    boolean keepsTasks;

    @Override
    protected int run() {
      Json body = Json.object().put("count", count).put("keep_tasks", keepsTasks);
      Json result = post(target() + ":resize", body, Retry.KEYED);
      output().result(result, "'" + group + "' has " + Text.count(count, "shard") + ".");
      return ExitStatus.OK;
    }
  }

  /** {@code shards remove}. */
  @Command(
      description = {
        "Remove a worker from a group.",
        "The worker can no longer renew its lease. Its shards move when it releases them, or"
            + " else when the lease ends. If the worker is already away, the shards that are"
            + " reserved for its restart move at once."
      },
      footer = "Example: lockstep shards remove orders host3")
  public static final class Remove extends OfGroup {
    @Parameters(index = "1", paramLabel = "WORKER", description = "The name of the worker.")
    String worker = "";

    @Override
    protected int run() {
      Json result = post(target() + ":remove", Json.object().put("worker", worker), Retry.KEYED);
      String time =
          result.number("expires_in_ms") == 0
              ? "now"
              : "within " + Fields.duration(result, "expires_in_ms");
      output().result(result, "Removed '" + worker + "'. Its shards move " + time + ".");
      return ExitStatus.OK;
    }
  }

  /** {@code shards delete}. */
  @Command(description = "Delete a group that has no running worker.")
  public static final class Delete extends OfGroup {
    @Override
    protected int run() {
      output().result(delete(target(), Retry.KEYED), "Deleted the group '" + group + "'.");
      return ExitStatus.OK;
    }
  }
}
