package io.lockstep.cli.backup;

import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.ExitStatus;
import java.time.Instant;

/** The right to take the backup of one period. */
interface BackupClaim extends AutoCloseable {
  /** The step with which the work begins. */
  String WRITING = "the download into the folder";

  /** Names the present step, for the report if it hangs. */
  void begins(String step);

  /** Throws {@link #lost} if the work must stop. Sends no request. */
  void check();

  /**
   * Reports a failed attempt.
   *
   * @param retries whether this scheduler keeps the claim
   */
  void failed(String reason, boolean retries);

  /** Reports the backup, and completes the period. */
  void saved(long revision, Instant time, String place);

  @Override
  void close();

  static CommandException lost() {
    return new CommandException(
        ExitStatus.LOST,
        "this scheduler has lost its claim of the period, and has stopped its work");
  }
}
