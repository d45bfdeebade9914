package io.lockstep.spring.integration;

import io.lockstep.client.Grant;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Binds grants to threads, and counts their re-entries. Threads of one process wait in the
 * cluster's queue like all others, so a thread that is stuck with a lost lock blocks none of them.
 */
final class ThreadLocks {
  private static final System.Logger LOG = System.getLogger(LockstepLockRegistry.class.getName());

  private record Key(Thread thread, String name) {}

  private record Hold(Grant grant, long count, CountDownLatch unlocked) {
    Hold plus(int entries) {
      return new Hold(grant, count + entries, unlocked);
    }
  }

  private final Lockstep client;
  private final Map<Key, Hold> holds = new ConcurrentHashMap<>();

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
    try {
      Grant grant = client.lock(name).ttl(ttl).acquire(wait.isNegative() ? Duration.ZERO : wait);
      holds.put(key, new Hold(grant, 1, new CountDownLatch(1)));
      return true;
    } catch (LockstepException e) {
      if (e.code().equals("lock-held")) {
        return false;
      }
      throw e;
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

  /** Waits for at most this time until the threads have unlocked their locks. */
  void awaitUnlocks(Duration limit) throws InterruptedException {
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
      Thread closer = new Thread(() -> closeOrLog(grant), "lockstep-release");
      closer.setDaemon(true);
      closer.start();
      throw e;
    }
    grant.close();
  }

  private static void closeOrLog(Grant grant) {
    try {
      grant.close();
    } catch (LockstepException e) {
      LOG.log(Level.WARNING, "Cannot release the lock ''{0}'': {1}", grant.name(), e.getMessage());
    }
  }
}
