package io.lockstep.cli.shards;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.ExitStatus;
import io.lockstep.cli.common.OptionalDuration;
import io.lockstep.cli.common.Text;
import io.lockstep.client.DrainStatus;
import io.lockstep.client.Json;
import io.lockstep.client.ShardGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code lockstep shards drain}. */
@Command(
    description = {
      "Ask workers to hand their shards over, for example before they stop.",
      "Until its lease ends, a draining worker gets or keeps a shard only if no other worker can"
          + " take it.",
      "With --wait, the command waits until the workers own no shards or are gone, even"
          + " during an outage. So you can use it as a pod's preStop hook. If the workers"
          + " still own shards when the time of --wait has passed, it exits with 75, and they"
          + " keep draining."
    },
    footer = "Example: lockstep shards drain orders host3 --wait 25s")
public final class ShardDrainCommand extends ShardCommands.OfGroup {
  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "WORKER",
      description = "The names of the workers.")
  List<String> workers = new ArrayList<>();

  @Option(
      names = "--wait",
      arity = "0..1",
      fallbackValue = OptionalDuration.NO_LIMIT,
      preprocessor = OptionalDuration.class,
      paramLabel = "[DURATION]",
      description = "Wait until the shards have moved: at most this long, or without a limit.")
  @Nullable Duration wait;

  @Option(
      names = "--cancel",
      description = "End the draining, so that the workers get their share of the shards again.")
  boolean cancel;

  private final Set<String> reported = new HashSet<>();

  @Override
  protected int run() throws InterruptedException {
    if (cancel && wait != null) {
      throw CommandException.usage("--wait and --cancel exclude each other: give one of them");
    }
    workers.forEach(ShardDrainCommand::required);
    ShardGroup shards = lockstep().shards(required(group));
    String[] names = workers.toArray(String[]::new);
    Json result = Json.object().put("name", group).put("workers", workers);
    if (cancel) {
      shards.cancelDrain(names);
      output().result(result, "Cancelled the drain of " + subject() + ".");
    } else {
      int owned = wait == null ? shards.drain(names) : awaitMoves(shards, wait, names);
      String text =
          owned == 0
              ? "Drained " + subject() + "."
              : "Draining " + subject() + ", with " + Text.count(owned, "shard") + " to go.";
      output().result(result.put("owned", owned), text);
    }
    return ExitStatus.OK;
  }

  private int awaitMoves(ShardGroup shards, Duration limit, String[] names)
      throws InterruptedException {
    DrainStatus last = shards.drainAndWait(limit, this::reportObstacle, names);
    String left = subject() + " with " + Text.count(last.owned(), "shard") + " to go";
    if (last.cancelled()) {
      throw CommandException.refused(
          "the drain of %s has ended early: somebody has cancelled it, or a worker has joined again"
              .formatted(left));
    } else if (!last.isDone()) {
      String cause = obstacle(last);
      throw new CommandException(
          ExitStatus.BUSY,
          "still draining %s after %s: %s"
              .formatted(
                  left,
                  Durations.format(limit),
                  cause == null ? "the work on them is stopping, so give a longer --wait" : cause));
    }
    return last.owned();
  }

  private void reportObstacle(DrainStatus status) {
    String cause = obstacle(status);
    if (cause != null && reported.add(cause)) {
      output().note("waiting for " + Text.count(status.owned(), "shard") + ": " + cause);
    }
  }

  /** Returns null if the shards only need the usual time for a move. */
  private static @Nullable String obstacle(DrainStatus status) {
    if (status.overdue() > 0) {
      return "the work has not stopped one ttl after the request; 'lockstep shards remove' forces"
          + " the move";
    } else if (status.moving() > 0) {
      return null;
    } else if (status.startsIn().isPresent()) {
      return "the other workers take them when the group's initial delay ends";
    }
    return "no other worker can take them; start one, or see with 'lockstep shards GROUP' whether"
        + " the others drain, fail or are at their --max";
  }

  private String subject() {
    return "'" + String.join("', '", workers) + "'";
  }
}
