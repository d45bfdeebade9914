package io.lockstep.kv.lease;

import io.lockstep.kv.command.LockName;
import io.lockstep.raft.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first few objects on a lease, as far as a client may read them.
 *
 * @param user the user that owns the lease; null if it has none
 * @param owner the owner in the first of {@code locks} or {@code waitingFor}; empty without one
 * @param lockCount the number of all grants and waits; null if the client may not see them all
 */
public record LeasePreview(
    @Nullable String user,
    String owner,
    List<LockName> locks,
    List<LockName> waitingFor,
    List<Bytes> keys,
    @Nullable Integer lockCount) {
  public LeasePreview {
    locks = List.copyOf(locks);
    waitingFor = List.copyOf(waitingFor);
    keys = List.copyOf(keys);
  }
}
