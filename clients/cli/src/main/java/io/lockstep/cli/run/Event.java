package io.lockstep.cli.run;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Something that happens while a command runs. One thread handles all events in order. */
sealed interface Event {
  /** The launcher has received a signal. The name has no prefix: {@code INT}. */
  record Signal(String name, int number) implements Event {
    /** The status that a shell reports for a program that this signal has ended. */
    int exitStatus() {
      return 128 + number;
    }

    /** Whether the signal asks a program to end. */
    boolean isInterruption() {
      return Set.of("HUP", "INT", "QUIT", "TERM").contains(name);
    }

    /** Whether the signal ends a program that does not catch it. */
    boolean isFatal() {
      return !name.equals("TSTP") && !name.equals("WINCH");
    }
  }

  /** The grant has a later deadline. */
  record Renewed() implements Event {}

  /** The grant has ended without a release. */
  record Lost() implements Event {}

  /** An event of one of the commands that share a guard. */
  sealed interface OfCommand extends Event {
    /** The number of the command. */
    long command();
  }

  /** The worker wants the command to run for a shard. */
  record Requested(ShardRun run) implements Event {}

  /** The worker has joined a group of this many shards. */
  record Joined(String worker, int count) implements Event {}

  /** The worker now owns these shards. */
  record ShardsGained(List<Integer> shards) implements Event {}

  /** The worker no longer owns these shards. */
  record ShardsLost(List<Integer> shards) implements Event {}

  /** An operator has removed the worker from its group. */
  record Removed() implements Event {}

  /** A process waits on this pipe for the guard, and then becomes the command. */
  record Ready(long command, long pid, long parentPid, Path startPipe) implements OfCommand {}

  /** The worker wants the command to end. */
  record Cancelled(long command) implements OfCommand {}

  /**
   * The first process of the command has exited.
   *
   * @param signalled whether its parent has seen it die of a signal. The status does not tell,
   *     because a command may choose any.
   */
  record Exited(long command, int status, boolean signalled) implements OfCommand {
    Exited(long command, int status) {
      this(command, status, false);
    }
  }

  /** A deadline has passed, so the guard has signalled the command or has not let it begin. */
  record Expired(long command) implements OfCommand {}

  /** Processes have outlived the command by a second. */
  record Waiting(long command, String processes) implements OfCommand {}

  /** The processes have had their time to exit after SIGTERM. */
  record GraceOver(long command) implements OfCommand {}

  /** No process of the command is left. */
  record Empty(long command) implements OfCommand {}

  /** The guard has exited although processes may be left. */
  record GuardDied() implements Event {}

  /** The launcher or its subshell has been killed. */
  record LauncherDied() implements Event {}
}
