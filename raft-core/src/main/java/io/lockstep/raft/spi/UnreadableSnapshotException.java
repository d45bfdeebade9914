package io.lockstep.raft.spi;

import java.io.IOException;

/** A snapshot cannot be read. The state was not changed. */
public final class UnreadableSnapshotException extends IOException {
  private static final long serialVersionUID = 1L;

  private final Reason reason;

  public enum Reason {
    /** The snapshot is altered or incomplete, or the data is not a snapshot. */
    DAMAGED,
    /**
     * A later version of Lockstep wrote the snapshot in a format that this program does not know.
     */
    NEWER
  }

  public UnreadableSnapshotException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /**
   * Creates the exception for a {@code part} in format {@code found}, when this program reads only
   * formats up to {@code known}.
   */
  public static UnreadableSnapshotException newer(String part, long found, long known) {
    return new UnreadableSnapshotException(
        Reason.NEWER,
        part
            + " has format "
            + found
            + ", but this program reads formats up to "
            + known
            + ": a later version of Lockstep wrote it, start that version");
  }

  public static UnreadableSnapshotException damaged(String what) {
    return new UnreadableSnapshotException(Reason.DAMAGED, what);
  }
}
