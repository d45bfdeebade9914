package io.lockstep.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The immutable description of a read of past changes. By default it selects all changes of one key
 * that the cluster still has, the oldest first.
 */
public interface History {
  /** Selects the keys that start with the key, and that the user may read. */
  History prefix();

  /** Selects the changes after this time. */
  History since(Instant time);

  /** Selects the changes after this revision. */
  History since(long revision);

  /** Reverses the order. */
  History newestFirst();

  /** Reads the first {@code limit} changes, at least 1. */
  Result read(int limit);

  /**
   * One change.
   *
   * @param revision the revision of the change
   * @param stamp the time and author
   * @param change the key before and after the change
   */
  record Entry(long revision, Optional<Stamp> stamp, Change change) {}

  /**
   * The changes that were read.
   *
   * @param entries the changes
   * @param more whether the limit has omitted changes
   * @param complete false if the selected time begins before the history does
   * @param oldestRevision the revision with which the history begins
   */
  record Result(List<Entry> entries, boolean more, boolean complete, long oldestRevision) {
    /** Copies the list. */
    public Result {
      entries = List.copyOf(entries);
    }
  }
}
