package io.lockstep.raft.journal;

import java.io.IOException;

/**
 * Thrown if another member or a later version of Lockstep wrote the log. This node must not change
 * such a log.
 */
public final class ForeignJournalException extends IOException {
  private static final long serialVersionUID = 1L;

  public ForeignJournalException(String message) {
    super(message);
  }
}
