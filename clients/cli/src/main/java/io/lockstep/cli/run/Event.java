package io.lockstep.cli.run;

/** Something that happens while a command runs. One thread handles all events in order. */
sealed interface Event {
  /** This process has received a signal. The name has no prefix: {@code INT}. */
  record Signal(String name, int number) implements Event {
    /** The status that a shell reports for a program that this signal has ended. */
    int exitStatus() {
      return 128 + number;
    }
  }

  /** The grant has a later deadline. */
  record Renewed() implements Event {}

  /** The grant has ended without a release. */
  record Lost() implements Event {}

  /** The first process of the command has exited. */
  record Exited() implements Event {}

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
}
