package io.lockstep.kv.lease;

import io.lockstep.kv.command.Label;
import io.lockstep.kv.command.LeaseId;
import io.lockstep.kv.command.LockName;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;

/**
 * A live lease, as clients see it.
 *
 * @param anonymous whether the lease was created for one key, by a put with a time to live
 * @param keyCount the number of all attached keys
 * @param keys the first attached keys, in key order
 * @param locks the locks, elections and semaphores that the lease holds, in the order of their
 *     names
 * @param waitingFor the locks, elections and semaphores that the lease waits for, in the order of
 *     their names
 */
public record LeaseView(
    LeaseId id,
    long ttlMillis,
    long expiresInMillis,
    boolean anonymous,
    List<Label> labels,
    long keyCount,
    List<Bytes> keys,
    List<LockName> locks,
    List<LockName> waitingFor) {
  public LeaseView {
    labels = List.copyOf(labels);
    keys = List.copyOf(keys);
    locks = List.copyOf(locks);
    waitingFor = List.copyOf(waitingFor);
  }
}
