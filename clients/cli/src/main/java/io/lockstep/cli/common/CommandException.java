package io.lockstep.cli.common;

/** Ends a command with an exit status and one line that gives the cause and the remedy. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  public CommandException(int status, String message) {
    super(message);
    this.status = status;
  }

  /** The arguments, the settings or an input file are wrong. */
  public static CommandException usage(String message) {
    return new CommandException(ExitStatus.USAGE, message);
  }

  /** The operation is not possible, or its object does not exist. */
  public static CommandException refused(String message) {
    return new CommandException(ExitStatus.REFUSED, message);
  }

  public int status() {
    return status;
  }
}
