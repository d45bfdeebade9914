package io.lockstep.cli.run;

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

  /** The first process of the command has exited. */
  record Exited(int status) implements Event {}

  /** A deadline has passed, so the guard has signalled the command or has not let it begin. */
  record Expired() implements Event {}

  /** Processes have outlived the command by a second. */
  record Waiting(String processes) implements Event {}

  /** The processes have had their time to exit after SIGTERM. */
  record GraceOver() implements Event {}

  /** No process of the command is left. */
  record Empty() implements Event {}

  /** The guard has exited although processes may be left. */
  record GuardDied() implements Event {}

  /** The launcher or its subshell has been killed. */
  record LauncherDied() implements Event {}
}
