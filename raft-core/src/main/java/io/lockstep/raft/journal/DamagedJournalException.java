package io.lockstep.raft.journal;

import java.io.IOException;

/**
 * Thrown if entries that were forced to disk are missing or corrupt. The node may have acknowledged
 * them, so it must not start from this log. The message says where the damage is and what to do.
 */
public final class DamagedJournalException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String damage;

  /**
   * Describes the damage.
   *
   * @param path the path of the segment
   * @param position the damage begins at or after this byte of the segment
   * @param what the kind of damage
   */
  public DamagedJournalException(String path, long position, String what) {
    super(
        damage(path, position, what)
            + ". This node may have acknowledged entries that are lost here, so it does not start."
            + " Keep the directory for inspection; if the other members are a majority, replace"
            + " this member with one that has an empty data directory.");
    this.damage = damage(path, position, what);
  }

  /** The message without the advice. */
  public String damage() {
    return damage;
  }

  private static String damage(String path, long position, String what) {
    return "the log is damaged: " + path + ", at or after byte " + position + ": " + what;
  }
}
