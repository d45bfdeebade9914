package io.lockstep.spring.integration;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/** A lock of a registry. The registry has its state, so all objects for one name are equal. */
class RegistryLock implements Lock {
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  private final ThreadLocks locks;
  private final String name;
  private final Duration defaultTtl;
  private final boolean keepsPosition = InitiatorWaits.isCalledByInitiator();

  RegistryLock(ThreadLocks locks, String name, Duration defaultTtl) {
    this.locks = locks;
    this.name = name;
    this.defaultTtl = defaultTtl;
  }

  @Override
  public void lock() {
    lock(defaultTtl);
  }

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

  public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
    return keepsPosition
        ? locks.lockOrKeepPosition(name, waitTime, ttl)
        : locks.lock(name, waitTime, ttl);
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
  public final boolean equals(@Nullable Object other) {
    return other instanceof RegistryLock lock && locks == lock.locks && name.equals(lock.name);
  }

  @Override
  public final int hashCode() {
    return name.hashCode();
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
