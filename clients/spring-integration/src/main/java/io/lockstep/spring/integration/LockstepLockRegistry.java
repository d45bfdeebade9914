package io.lockstep.spring.integration;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import java.time.Duration;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * A registry whose locks are Lockstep's locks. They are re-entrant and belong to a thread. The
 * client renews a lock until its thread unlocks it, so the ttl only says how long the lock outlives
 * a holder that has died or cannot reach the cluster.
 *
 * <p>A re-entry throws {@link io.lockstep.client.LockstepException} if the lock is in doubt or
 * lost, which makes {@code LockRegistryLeaderInitiator} revoke the leadership. {@code unlock}
 * throws {@link java.util.ConcurrentModificationException} after a loss. {@code tryLock} returns
 * false only if the lock is busy, and throws if the cluster is unreachable.
 */
public final class LockstepLockRegistry
    implements ExpirableLockRegistry<DistributedLock>,
        RenewableLockRegistry<DistributedLock>,
        DisposableBean {
  private final ThreadLocks locks;
  private final String prefix;
  private final Duration ttl;

  /** Creates a registry without a prefix, and with a ttl of 15 s. */
  public LockstepLockRegistry(Lockstep client) {
    this(client, "", Duration.ofSeconds(15));
  }

  /**
   * Creates a registry. The caller closes the client.
   *
   * @param prefix the beginning of each lock's name in the cluster, such as {@code shop/}
   * @param ttl 1 s to 24 h; it applies to the methods of a lock that take no ttl
   */
  public LockstepLockRegistry(Lockstep client, String prefix, Duration ttl) {
    this.locks = new ThreadLocks(client);
    this.prefix = prefix;
    this.ttl = ThreadLocks.checkTtl(ttl);
  }

  /** Returns the lock of a key, which must be a string. This sends no request. */
  @Override
  public DistributedLock obtain(Object lockKey) {
    return new RegistryLock(locks, name(lockKey), ttl);
  }

  /**
   * Returns the grant of a lock that this thread holds, for its fencing token and its listeners.
   * Any thread may use the grant. Do not close it: unlock the lock.
   *
   * @throws IllegalMonitorStateException if this thread does not hold the lock
   */
  public Grant grant(Object lockKey) {
    return locks.grant(name(lockKey));
  }

  /** Throws if this thread's lock is in doubt or lost. The client renews it without this call. */
  @Override
  public void renewLock(Object lockKey) {
    grant(lockKey).check();
  }

  /** Does the same as {@link #renewLock(Object)}, and refuses a longer ttl than the lock has. */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    Grant grant = grant(lockKey);
    grant.check();
    if (ttl.compareTo(grant.ttl()) > 0) {
      throw new IllegalArgumentException(
          ("The ttl of the lock '%s' cannot grow from %s to %s. Give the longer ttl when"
                  + " you lock, or omit it: the client renews the lock until you unlock it.")
              .formatted(grant.name(), grant.ttl(), ttl));
    }
  }

  /** Has no effect, because the registry forgets each lock when its thread unlocks it. */
  @Override
  public void expireUnusedOlderThan(long age) {}

  /**
   * Gives the threads 5 s to unlock before Spring closes the client. A stopped leader initiator
   * unlocks in the background, and its successor would otherwise have to wait for the ttl.
   */
  @Override
  public void destroy() throws InterruptedException {
    locks.awaitUnlocks(Duration.ofSeconds(5));
  }

  private String name(Object lockKey) {
    // The toString of another object may differ between processes, which would then not exclude
    // each other.
    if (!(lockKey instanceof String key) || key.isEmpty()) {
      throw new IllegalArgumentException("The key of a lock must be a string that is not empty.");
    }
    return prefix + key;
  }
}
