package io.lockstep.spring.integration;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import java.time.Duration;
import org.springframework.beans.factory.DisposableBean;

/** The part of a registry that is the same for Spring Integration 6 and 7. */
abstract class AbstractLockRegistry implements DisposableBean {
  static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

  final ThreadLocks locks;
  final Duration defaultTtl;
  private final String prefix;

  AbstractLockRegistry(Lockstep client, String prefix, Duration ttl) {
    this.locks = new ThreadLocks(client);
    this.prefix = prefix;
    this.defaultTtl = ThreadLocks.checkTtl(ttl);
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
  public void renewLock(Object lockKey) {
    grant(lockKey).check();
  }

  /** Has no effect, because the registry forgets each lock when its thread unlocks it. */
  public void expireUnusedOlderThan(long age) {}

  /**
   * Gives the threads 5 s to unlock before Spring closes the client. A stopped leader initiator
   * unlocks in the background, and its successor would otherwise have to wait for the ttl.
   */
  @Override
  public void destroy() throws InterruptedException {
    locks.shutDown(Duration.ofSeconds(5));
  }

  String name(Object lockKey) {
    // The toString of another object may differ between processes, which would then not exclude
    // each other.
    if (!(lockKey instanceof String key) || key.isEmpty()) {
      throw new IllegalArgumentException("The key of a lock must be a string that is not empty.");
    }
    return prefix + key;
  }
}
