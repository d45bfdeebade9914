package io.lockstep.cli.backup;

import io.lockstep.client.Lockstep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/** The clocks, threads, processes and disks that a scheduler uses. Tests simulate them. */
interface BackupHost {
  /** The bytes of a file system. Both are 0 if it does not state them. */
  record Space(long free, long total) {}

  /** A running upload command. */
  interface Upload {
    /** Waits for a short time, and returns whether the command has ended. */
    boolean awaitEnd() throws InterruptedException;

    int exitStatus();

    /** Ends the command and its children, if it still runs. */
    void stop() throws InterruptedException;
  }

  Lockstep client();

  /** Replaces the client with one that remembers nothing of the cluster. */
  void reconnect();

  long nanos();

  Instant now();

  /** Returns early if the scheduler must stop. */
  void pause(Duration duration) throws InterruptedException;

  boolean isStopped();

  /** Runs a task on another thread after each interval, until it returns false. */
  void repeat(Duration interval, BooleanSupplier task);

  Space spaceOf(Path directory);

  /** Whether a running node is known to have its data on the same disk. */
  boolean hasNodeOnDiskOf(Path directory);

  /** Starts a shell script that uploads {@code file}. */
  Upload start(String script, String file) throws IOException;

  default Duration since(long startNanos) {
    return Duration.ofNanos(nanos() - startNanos);
  }
}
