package io.lockstep.kv.command;

/** The message of a scheduler about the backup that it has claimed. */
public sealed interface BackupReport {
  /** The scheduler is still working. Renews the claim. */
  record Working() implements BackupReport {}

  /**
   * An attempt has failed.
   *
   * @param reason at most 256 bytes of UTF-8
   * @param retries if true, the claim is renewed. Otherwise it ends, and the period is free again
   */
  record Failed(String reason, boolean retries) implements BackupReport {}

  /**
   * The backup is verified and stored. Ends the claim, and completes its period.
   *
   * @param timeMillis the time of the claim under which the file was written. That is an earlier
   *     claim of the same period if only the upload was repeated
   * @param place at most 256 bytes of UTF-8
   */
  record Saved(long revision, long timeMillis, String place) implements BackupReport {}
}
