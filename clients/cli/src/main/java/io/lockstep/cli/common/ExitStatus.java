package io.lockstep.cli.common;

/** The exit statuses of the command line. */
public final class ExitStatus {
  public static final int OK = 0;
  public static final int REFUSED = 1;
  public static final int USAGE = 2;
  public static final int UNREACHABLE = 69;

  /** A transaction was applied, but the response that named its branch got lost. */
  public static final int BRANCH_UNKNOWN = 74;

  public static final int BUSY = 75;
  public static final int LOST = 76;
  public static final int NO_PERMISSION = 77;

  /** The status that a shell reports for a program that SIGPIPE has ended. */
  public static final int BROKEN_PIPE = 141;

  private ExitStatus() {}
}
