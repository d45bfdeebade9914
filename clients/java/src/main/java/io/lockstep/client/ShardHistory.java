package io.lockstep.client;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The immutable description of a read of a group's past changes. By default it selects all that the
 * cluster still has, the oldest first.
 */
public interface ShardHistory {
  /** Selects the changes after this time. */
  ShardHistory since(Instant time);

  /** Selects the changes after this revision. */
  ShardHistory since(long revision);

  /** Reverses the order. */
  ShardHistory newestFirst();

  /** Reads the first {@code limit} changes, at least 1. */
  Result read(int limit);

  /**
   * One change.
   *
   * @param revision the revision of the change
   * @param stamp the time and author
   * @param type the type of the event in the HTTP API, such as {@code joined} or {@code acquired}
   * @param count the number of shards in the group
   * @param worker the worker that the change concerns
   * @param shards the numbers of the shards that it concerns
   * @param token the token of acquired shards, or 0
   */
  record Entry(
      long revision,
      Optional<Stamp> stamp,
      String type,
      int count,
      Optional<String> worker,
      List<Integer> shards,
      long token) {
    /** Copies the list. */
    public Entry {
      shards = List.copyOf(shards);
    }
  }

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
