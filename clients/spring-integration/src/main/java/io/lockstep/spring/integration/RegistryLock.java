package io.lockstep.spring.integration;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.springframework.integration.support.locks.DistributedLock;

/** A lock of a registry. It has no state, so all objects for one name are the same lock. */
record RegistryLock(ThreadLocks locks, String name, Duration defaultTtl)
    implements DistributedLock {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  @Override
  public void lock() {
    lock(defaultTtl);
  }

  @Override
  public void lock(Duration ttl) {
    lockUninterruptibly(FOREVER, ttl);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    locks.lock(name, FOREVER, defaultTtl);
  }

  @Override
  public boolean tryLock() {
    return lockUninterruptibly(Duration.ZERO, defaultTtl);
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    return tryLock(Duration.ofNanos(unit.toNanos(time)), defaultTtl);
  }

  @Override
  public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
    return locks.lock(name, waitTime, ttl);
  }

  @Override
  public void unlock() {
    locks.unlock(name);
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("Lockstep's locks have no conditions. Watch a key.");
  }

  @Override
  public String toString() {
    return "Lockstep lock '" + name + "'";
  }

  private boolean lockUninterruptibly(Duration wait, Duration ttl) {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return locks.lock(name, wait, ttl);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
