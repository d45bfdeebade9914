package io.lockstep.client.internal;

import io.lockstep.client.FencedLock;
import io.lockstep.client.FencedReadWriteLock;
import io.lockstep.client.Grant;
import io.lockstep.client.internal.HeldGrant.Acquired;
import io.lockstep.client.internal.ThreadHolds.Hold;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/**
 * One side of a re-entrant lock. Threads of one process wait in the cluster's queue like all
 * others, so a thread that is stuck with a lost lock blocks none of them.
 */
record ThreadLock(GrantClient grants, GrantRequest request) implements FencedLock {
  record Pair(FencedLock readLock, FencedLock writeLock) implements FencedReadWriteLock {}

  @Override
  public void lock() {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          lockInterruptibly();
          return;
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

  @Override
  public void lockInterruptibly() throws InterruptedException {
    checkInterrupt();
    if (!reenter()) {
      enter(Optional.of(grants.acquire(request, GrantClient.FOREVER)));
    }
  }

  @Override
  public boolean tryLock() {
    return reenter() || enter(grants.tryAcquireUninterruptibly(request));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    checkInterrupt();
    Duration wait = Duration.ofNanos(Math.max(0, unit.toNanos(time)));
    return reenter() || enter(grants.tryAcquire(request, wait));
  }

  @Override
  public void unlock() {
    Hold hold = requireHold();
    hold.add(request.isShared(), -1);
    if (hold.isUnlocked()) {
      grants.holds.remove(hold);
      hold.grant.close();
    } else if (hold.grant.state() == Grant.State.LOST) {
      throw hold.grant.timer.lostError();
    }
  }

  @Override
  public Grant grant() {
    return requireHold().grant;
  }

  @Override
  public long holdCount() {
    Hold hold = ownHold();
    return hold == null ? 0 : hold.count(request.isShared());
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "A lock of the cluster has no conditions. Wait with a watch or a latch.");
  }

  /** Returns false if this thread does not hold the lock yet. */
  private boolean reenter() {
    Hold hold = grants.holds.find(request.names());
    if (hold == null) {
      return false;
    } else if (!hold.isFor(request.names())) {
      throw new IllegalStateException(
          "This thread holds %s, so it would wait for itself to get %s. Unlock first."
              .formatted(hold.grant.names(), request.names()));
    } else if (hold.shared && !request.isShared()) {
      throw new IllegalStateException(
          request.subject()
              + " is read-locked by this thread. Unlock it before you write-lock it.");
    }
    hold.grant.check();
    hold.add(request.isShared(), 1);
    return true;
  }

  private boolean enter(Optional<Acquired> acquired) {
    acquired.ifPresent(
        granted -> grants.holds.add(new HeldGrant(grants.leases, granted), request.isShared()));
    return acquired.isPresent();
  }

  private @Nullable Hold ownHold() {
    Hold hold = grants.holds.find(request.names());
    return hold != null && hold.isFor(request.names()) && hold.count(request.isShared()) > 0
        ? hold
        : null;
  }

  private Hold requireHold() {
    Hold hold = ownHold();
    if (hold == null) {
      throw new IllegalMonitorStateException(
          request.subject() + " is not held by this thread. Lock it on this thread first.");
    }
    return hold;
  }

  private void checkInterrupt() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("The wait for " + request.names() + " was interrupted.");
    }
  }

  @Override
  public String toString() {
    return "FencedLock" + request.names();
  }
}
