package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.Bytes;

/**
 * The options of a request for a lock, an election or a semaphore. The resulting waiter and grant
 * keep them.
 *
 * @param mode exclusive for an election, shared for a semaphore
 * @param owner free text that other clients see; at most 256 bytes of UTF-8
 * @param permits {@link Permits#NONE} except for a semaphore
 * @param delayMillis the lock delay: how long the lock stays closed after the lease of this grant
 *     has expired, in cluster time; 0 for a semaphore
 * @param waitMillis how long to wait for the lock, in cluster time; 0 to try once
 * @param value the value that a candidate publishes if it wins the election
 * @param priority the priority of a candidate. The highest priority is elected first; queue order
 *     breaks ties
 */
public record LockRequest(
    LockMode mode,
    String owner,
    Permits permits,
    long delayMillis,
    long waitMillis,
    Bytes value,
    int priority) {
  /** A request for a lock, without delay or wait. */
  public static LockRequest of(LockMode mode, String owner) {
    return new LockRequest(mode, owner, Permits.NONE, 0, 0, Bytes.EMPTY, 0);
  }

  /** A request for permits of a semaphore, without wait. */
  public static LockRequest of(Permits permits, String owner) {
    return new LockRequest(LockMode.SHARED, owner, permits, 0, 0, Bytes.EMPTY, 0);
  }

  /** A candidacy in an election, without delay or wait. */
  public static LockRequest candidate(String owner, int priority, Bytes value) {
    return new LockRequest(LockMode.EXCLUSIVE, owner, Permits.NONE, 0, 0, value, priority);
  }

  public LockRequest withDelay(long millis) {
    return new LockRequest(mode, owner, permits, millis, waitMillis, value, priority);
  }

  public LockRequest withWait(long millis) {
    return new LockRequest(mode, owner, permits, delayMillis, millis, value, priority);
  }

  public LockRequest withValue(Bytes published) {
    return new LockRequest(mode, owner, permits, delayMillis, waitMillis, published, priority);
  }

  /**
   * Merges a repeated request from the same lease into this one. The result has the longer of the
   * two lock delays.
   */
  public LockRequest repeated(LockRequest again) {
    return withDelay(Math.max(delayMillis, again.delayMillis));
  }

  /**
   * Returns this request as a waiter stores it: without {@code waitMillis}. Snapshots do not
   * contain that field, so keeping it would make a restored state differ from the original.
   */
  public LockRequest queued() {
    return withWait(0);
  }

  /**
   * Returns this request as a grant stores it: without {@code waitMillis} and {@code priority}.
   * Snapshots do not contain these fields for grants.
   */
  public LockRequest granted() {
    return new LockRequest(mode, owner, permits, delayMillis, 0, value, 0);
  }

  /**
   * Adds the lock delay to {@code digest}, unless it is 0. A request without a delay must have the
   * same digest as in the first release.
   */
  public void addOptionsTo(Digest digest) {
    if (delayMillis > 0) {
      digest.add(delayMillis);
    }
  }
}
