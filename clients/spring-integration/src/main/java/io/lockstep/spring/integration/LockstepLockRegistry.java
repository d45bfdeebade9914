package io.lockstep.spring.integration;

import io.lockstep.client.Lockstep;
import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * A registry for Spring Integration 7 whose locks are Lockstep's locks. They are re-entrant and
 * belong to a thread. The client renews a lock until its thread unlocks it, so the ttl only says
 * how long the lock outlives a holder that has died or cannot reach the cluster.
 *
 * <p>A re-entry throws {@link io.lockstep.client.LockstepException} if the lock is in doubt or
 * lost, which makes {@code LockRegistryLeaderInitiator} revoke the leadership. {@code unlock}
 * throws {@link java.util.ConcurrentModificationException} after a loss. {@code tryLock} returns
 * false only if the lock is busy, and throws if the cluster is unreachable.
 */
public final class LockstepLockRegistry extends AbstractLockRegistry
    implements ExpirableLockRegistry<DistributedLock>, RenewableLockRegistry<DistributedLock> {
  /** Creates a registry without a prefix, and with a ttl of 15 s. */
  public LockstepLockRegistry(Lockstep client) {
    this(client, "", DEFAULT_TTL);
  }

  /**
   * Creates a registry. The caller closes the client.
   *
   * @param prefix the beginning of each lock's name in the cluster, such as {@code shop/}
   * @param ttl 1 s to 24 h; it applies to the methods of a lock that take no ttl
   */
  public LockstepLockRegistry(Lockstep client, String prefix, Duration ttl) {
    super(client, prefix, ttl);
  }

  /** Returns the lock of a key, which must be a string. This sends no request. */
  @Override
  public DistributedLock obtain(Object lockKey) {
    return new DistributedRegistryLock(locks, name(lockKey), defaultTtl);
  }

  /** Does the same as {@link #renewLock(Object)}, and refuses a longer ttl than the lock has. */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    locks.renew(name(lockKey), ttl);
  }
}
