package io.lockstep.raft;

import io.lockstep.raft.bytes.Bytes;

/**
 * One entry of the replicated log.
 *
 * @param index position in the log, from 1
 * @param term the term of the leader that created it
 * @param clusterTimeMillis the leader's cluster time; never less than that of the entry before
 * @param payload the command or the membership; empty for {@link EntryKind#EMPTY}
 */
public record Entry(long index, long term, long clusterTimeMillis, EntryKind kind, Bytes payload) {
  /** The largest payload that the journal of every member can hold, also in earlier releases. */
  public static final int PAYLOAD_BYTES_MAX = (7 << 18) - 64;

  public Entry {
    Invariant.check(index > 0 && term > 0, "an entry has an index and a term", index, term);
    Invariant.check(clusterTimeMillis >= 0, "cluster time is not negative");
  }

  public EntryId id() {
    return new EntryId(term, index);
  }

  /** The entry's size for byte limits: the payload plus a fixed overhead for the other fields. */
  public int weightBytes() {
    return payload.length() + 48;
  }
}
