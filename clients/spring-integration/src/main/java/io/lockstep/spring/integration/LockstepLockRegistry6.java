package io.lockstep.spring.integration;

import io.lockstep.client.Lockstep;
import java.time.Duration;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * The registry for Spring Integration 6. It behaves like {@link LockstepLockRegistry}, whose
 * methods name a type that only version 7 has.
 */
@SuppressWarnings("rawtypes") // The interfaces of version 6 have no type parameter.
public final class LockstepLockRegistry6 extends AbstractLockRegistry
    implements ExpirableLockRegistry, RenewableLockRegistry {
  /** Creates a registry without a prefix, and with a ttl of 15 s. */
  public LockstepLockRegistry6(Lockstep client) {
    this(client, "", DEFAULT_TTL);
  }

  /**
   * Creates a registry. The caller closes the client.
   *
   * @param prefix the beginning of each lock's name in the cluster, such as {@code shop/}
   * @param ttl 1 s to 24 h
   */
  public LockstepLockRegistry6(Lockstep client, String prefix, Duration ttl) {
    super(client, prefix, ttl);
  }

  /** Returns the lock of a key, which must be a string. This sends no request. */
  @Override
  public Lock obtain(Object lockKey) {
    return new RegistryLock(locks, name(lockKey), defaultTtl);
  }

  /** Does the same as {@link #renewLock(Object)}, and refuses a longer ttl than the lock has. */
  @Override
  public void renewLock(Object lockKey, Duration ttl) {
    locks.renew(name(lockKey), ttl);
  }
}
