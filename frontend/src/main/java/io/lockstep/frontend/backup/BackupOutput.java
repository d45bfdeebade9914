package io.lockstep.frontend.backup;

import io.lockstep.frontend.server.ResponseStream;

/**
 * Sends a backup in the format of Lockstep's own API or of etcd's. Called on the request's loop.
 */
public interface BackupOutput {
  /**
   * Whether {@link #write} needs the number of remaining bytes. If so, the state is encoded twice,
   * the first time only to count its bytes. Callable from any thread.
   */
  boolean needsRemainingBytes();

  /**
   * Begins the response.
   *
   * @param drained called when the stream was full and has room again
   */
  ResponseStream begin(Runnable drained);

  /**
   * Sends a piece of the backup.
   *
   * @param remaining how many bytes of the backup follow; 0 unless {@link #needsRemainingBytes}
   */
  void write(byte[] bytes, long remaining);

  /** Ends the response after the last piece. */
  void end();
}
