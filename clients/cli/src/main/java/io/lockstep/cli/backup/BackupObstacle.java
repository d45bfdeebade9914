package io.lockstep.cli.backup;

/** A failure that a second attempt would only repeat, so the scheduler frees the period at once. */
final class BackupObstacle extends RuntimeException {
  private static final long serialVersionUID = 1;

  enum Kind {
    NO_ROOM,
    UPLOAD_HANGS,
    /** Only a new process can succeed. */
    NEEDS_RESTART
  }

  private final Kind kind;

  BackupObstacle(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }
}
