package io.lockstep.cli.run;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Durations;
import io.lockstep.cli.common.Text;
import io.lockstep.client.LockstepException;
import io.lockstep.client.ShardGroup;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code lockstep shard}. */
@Command(
    customSynopsis = "lockstep shard NAME [--count N] [OPTIONS] -- COMMAND...",
    description = {
      "Join a group of workers, and run a command for each shard that this worker owns.",
      "Each command gets the environment variables LOCKSTEP_SHARD (the shard's number, from"
          + " 0), LOCKSTEP_SHARD_COUNT (the count when the command started),"
          + " LOCKSTEP_LOCK_NAME (such as orders/7) and LOCKSTEP_LOCK_TOKEN (the fencing"
          + " token). It gets no standard input. A command that exits starts again after 0.1"
          + " to 10 seconds. The exit statuses 126 and 127 mean that the command cannot be"
          + " started. They end the worker if it runs no other command.",
      "If a command keeps failing, the worker gives its shard back to the group, and"
          + " reports the exit status. The shard then moves if another worker can take it."
          + " That happens after three failures in a row, each within 30 seconds, once the"
          + " failures have lasted for --give-back-after. An exit with status 0 does not"
          + " count as a failure.",
      "When a shard must move, its command and all children get SIGTERM, and the shard moves"
          + " after they have ended. If renewals fail, all commands get SIGTERM when a quarter of"
          + " the ttl is left, and SIGKILL half a second before its end. The worker continues when"
          + " the cluster responds again.",
      "On SIGTERM, SIGINT, SIGHUP or SIGQUIT the worker sends SIGTERM to the commands, waits for"
          + " them, leaves the group, and exits with 128 plus the number of the signal."
    },
    footer = "Example: lockstep shard orders --count 64 -- ./consume")
public final class ShardCommand extends GuardedCommand {
  /** The guard must signal all commands within its margin, and its reports must fit in a pipe. */
  private static final int COMMANDS_MAX = 1_000;

  private static final Duration DELAY_MAX = Duration.ofMinutes(10);

  @Option(
      names = "--count",
      paramLabel = "N",
      description =
          "The number of shards: 1 to 10000. A new group gets this number, and an existing group"
              + " must have it. Without this option, the worker joins an existing group with any"
              + " number of shards.")
  @Nullable Integer count;

  @Option(
      names = "--worker",
      paramLabel = "NAME",
      description = "The name of this worker (default: process id, host and a random suffix).")
  @Nullable String worker;

  @Option(
      names = "--weight",
      paramLabel = "N",
      description = "Workers get shards in proportion to their weights: 1 to 1000 (default 1).")
  int weight = 1;

  @Option(
      names = "--max",
      paramLabel = "N",
      description = "The most shards that this worker takes: 1 to 1000 (default 1000).")
  int max = COMMANDS_MAX;

  @Option(
      names = "--grace",
      paramLabel = "DURATION",
      description =
          "How long the shards stay reserved for a restart of this worker: up to 1h (default"
              + " 0s). This option needs --worker.")
  Duration grace = Duration.ZERO;

  @Option(
      names = "--initial-delay",
      paramLabel = "DURATION",
      description =
          "How long an empty group waits for more workers after the first has joined, so that"
              + " the first does not take all shards: up to 10m (default 0s).")
  Duration initialDelay = Duration.ZERO;

  @Option(
      names = "--rebalance-delay",
      paramLabel = "DURATION",
      description =
          "How long after its join the worker takes only unowned and drained shards: up to 10m"
              + " (default 0s).")
  Duration rebalanceDelay = Duration.ZERO;

  @Option(
      names = "--give-back-after",
      paramLabel = "DURATION",
      description = "How long a command must keep failing before its shard moves (default 10s).")
  Duration giveBackAfter = Duration.ofSeconds(10);

  @Option(
      names = {"-q", "--quiet"},
      description = "Print no line when the worker joins, or gains or loses shards.")
  boolean quiet;

  @Override
  void validate() {
    super.validate();
    if (max < 1 || max > COMMANDS_MAX) {
      throw CommandException.usage("--max is " + max + ": give 1 to " + COMMANDS_MAX);
    }
    if (!grace.isZero() && worker == null) {
      throw CommandException.usage(
          "--grace reserves shards for a name: add --worker with a name that a restart keeps");
    }
    validateDelay("--initial-delay", initialDelay);
    validateDelay("--rebalance-delay", rebalanceDelay);
  }

  private static void validateDelay(String option, Duration delay) {
    if (delay.compareTo(DELAY_MAX) > 0) {
      throw CommandException.usage(option + " is " + Durations.format(delay) + ": give up to 10m");
    }
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    Launcher launcher = prepare();
    ShardGroup group = count == null ? lockstep().shards(name) : lockstep().shards(name, count);
    group = group.ttl(ttl).weight(weight).max(max);
    group = group.initialDelay(initialDelay).rebalanceDelay(rebalanceDelay);
    // The message of a failed command has only its exit status.
    group = group.giveBackAfter(giveBackAfter).reportErrorMessages(true);
    if (worker != null) {
      group = group.worker(worker).grace(grace);
    }
    ShardLog log = new ShardLog(output(), name, quiet, ttl, System::nanoTime);
    try {
      return new ShardSupervisor(group.onRetry(this::warnOfRetry), output(), log, launcher).run();
    } catch (LockstepException e) {
      throw explain(e);
    } finally {
      launcher.reportDone();
    }
  }

  /** Names the option that helps after a refused join. */
  private RuntimeException explain(LockstepException refusal) {
    return switch (refusal.code()) {
      case "count-differs" ->
          CommandException.refused(
              "the group has %s, not %s: leave out --count to join it as it is, or change it with"
                      .formatted(Text.count(refusal.problem().number("count", 0), "shard"), count)
                  + " 'lockstep shards resize' (count-differs)");
      case "group-not-found" ->
          CommandException.refused(
              "no group has this name: check the spelling, or give --count to create it"
                  + " (group-not-found)");
      default -> refusal;
    };
  }

  private void warnOfRetry(LockstepException cause) {
    output()
        .warn(
            switch (cause.code()) {
              case "worker-exists" ->
                  "the group has a worker of this name: waiting until its lease ends";
              case "grant-lost" -> "the worker's lease has expired or was revoked: joining again";
              default -> "cannot join the group yet, and keeps trying: " + cause.getMessage();
            });
  }
}
