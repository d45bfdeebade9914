package io.lockstep.spring.integration;

import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Binds grants to threads, and counts their re-entries. Threads of one process wait in the
 * cluster's queue like all others, so a thread that is stuck with a lost lock blocks none of them.
 */
final class ThreadLocks {
  /** The name is a text, so that Spring Integration 6 loads no class that is made for 7. */
  static final System.Logger LOG =
      System.getLogger("io.lockstep.spring.integration.LockstepLockRegistry");

  record Key(Thread thread, String name) {}

  private interface Acquire {
    Optional<Grant> run(Key key, LockBuilder lock) throws InterruptedException;
  }

  private record Hold(Grant grant, long count, CountDownLatch unlocked) {
    Hold plus(int entries) {
      return new Hold(grant, count + entries, unlocked);
    }
  }

  private final Lockstep client;
  private final Map<Key, Hold> holds = new ConcurrentHashMap<>();
  private final InitiatorWaits initiators = new InitiatorWaits();

  ThreadLocks(Lockstep client) {
    this.client = client;
  }

  static Duration checkTtl(Duration ttl) {
    if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofHours(24)) > 0) {
      throw new IllegalArgumentException(
          "Lockstep cannot keep a ttl of " + ttl + ". Give 1 s to 24 h, with a unit.");
    }
    return ttl;
  }

  /** Returns false if the lock stayed busy. */
  boolean lock(String name, Duration wait, Duration ttl) throws InterruptedException {
    return enter(
        name, ttl, (key, lock) -> lock.tryAcquire(wait.isNegative() ? Duration.ZERO : wait));
  }

  /** Like {@link #lock}, but the thread stays in the queue if it calls again at once. */
  boolean lockOrKeepPosition(String name, Duration wait, Duration ttl) throws InterruptedException {
    return enter(name, ttl, (key, lock) -> initiators.await(key, lock, wait));
  }

  private boolean enter(String name, Duration ttl, Acquire acquire) throws InterruptedException {
    checkTtl(ttl);
    if (Thread.interrupted()) {
      throw new InterruptedException("The wait for the lock '" + name + "' was interrupted.");
    }
    Key key = new Key(Thread.currentThread(), name);
    Hold hold = holds.get(key);
    if (hold != null) {
      // After false, LockRegistryLeaderInitiator would never unlock. After an exception it does.
      hold.grant.check();
      holds.put(key, hold.plus(1));
      return true;
    }
    Optional<Grant> granted = acquire.run(key, client.lock(name).ttl(ttl));
    granted.ifPresent(grant -> holds.put(key, new Hold(grant, 1, new CountDownLatch(1))));
    return granted.isPresent();
  }

  /** Only checks the lock and the ttl, because the client renews the lock. */
  void renew(String name, Duration ttl) {
    Grant grant = grant(name);
    grant.check();
    if (ttl.compareTo(grant.ttl()) > 0) {
      throw new IllegalArgumentException(
          ("The ttl of the lock '%s' cannot grow from %s to %s. Give the longer ttl when"
                  + " you lock, or omit it: the client renews the lock until you unlock it.")
              .formatted(grant.name(), grant.ttl(), ttl));
    }
  }

  void unlock(String name) {
    Key key = new Key(Thread.currentThread(), name);
    Hold hold = hold(key);
    try {
      if (hold.count > 1) {
        holds.put(key, hold.plus(-1));
        hold.grant.check();
      } else {
        try {
          release(hold.grant);
        } finally {
          holds.remove(key);
          hold.unlocked.countDown();
        }
      }
    } catch (LockstepException e) {
      if (e.code().equals("grant-lost")) {
        throw new ConcurrentModificationException(
            e.getMessage() + " Another holder may have changed the protected data.", e);
      } else if (!e.code().equals("grant-in-doubt")) {
        throw e;
      }
    }
  }

  /** Ends the waits of stopped initiators, and gives the threads this time to unlock. */
  void shutDown(Duration limit) throws InterruptedException {
    initiators.cancelAll();
    long end = System.nanoTime() + limit.toNanos();
    for (Hold hold : holds.values()) {
      if (!hold.unlocked.await(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        LOG.log(
            Level.WARNING,
            "The lock ''{0}'' is still locked. It expires after its ttl.",
            hold.grant.name());
      }
    }
  }

  Grant grant(String name) {
    return hold(new Key(Thread.currentThread(), name)).grant;
  }

  private Hold hold(Key key) {
    Hold hold = holds.get(key);
    if (hold == null) {
      throw new IllegalMonitorStateException(
          "This thread does not hold the lock '" + key.name + "'. Lock it on this thread first.");
    }
    return hold;
  }

  /**
   * Does not wait for a cluster that has stopped answering. LockRegistryLeaderInitiator revokes a
   * leadership only after unlock has returned, and must do so before the lock expires.
   */
  private static void release(Grant grant) {
    try {
      grant.check();
    } catch (LockstepException e) {
      Releases.closeInBackground(grant);
      throw e;
    }
    grant.close();
  }
}
