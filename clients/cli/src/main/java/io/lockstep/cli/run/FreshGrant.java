package io.lockstep.cli.run;

import io.lockstep.client.Grant;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * Acquires a grant that leaves a command time to begin. On an overloaded host, a response can take
 * most of the ttl. The guard would then stop the command at once. Nothing has run at that point, so
 * it is safe to wait for a renewal, and to acquire the grant again if it is lost.
 */
final class FreshGrant {
  /** A fresh grant has a quarter of its ttl left before SIGTERM, or at least this time. */
  private static final long ENOUGH_MILLIS = 5_000;

  /** A call that waits for a grant. */
  interface Acquisition<G> {
    G acquire(Duration wait) throws InterruptedException;
  }

  private FreshGrant() {}

  /**
   * Both attempts together wait for other holders no longer than {@code wait}. The second returns
   * its grant as it is, so a cluster that is always slow delays the command by about one ttl.
   */
  static <G extends Grant> G acquire(Acquisition<G> acquisition, Duration wait)
      throws InterruptedException {
    long begin = System.nanoTime();
    try {
      G grant = acquisition.acquire(wait);
      if (keepIfRenewed(grant)) {
        return grant;
      }
    } catch (GrantLostException ignored) {
      // The grant has expired before its response arrived.
    }
    Duration left = wait.minusNanos(System.nanoTime() - begin);
    return acquisition.acquire(left.isNegative() ? Duration.ZERO : left);
  }

  /** Waits until the grant is fresh. Releases it after its loss, and at an interrupt. */
  private static boolean keepIfRenewed(Grant grant) throws InterruptedException {
    if (isFresh(grant)) {
      return true;
    }
    Semaphore changes = new Semaphore(0);
    grant.onRenewed(changes::release);
    grant.onLost(changes::release);
    boolean fresh = false;
    try {
      // One renewal is enough, so a cluster that is always slow causes no endless wait.
      if (!isFresh(grant)) {
        changes.acquire();
      }
      fresh = grant.isHeld();
      return fresh;
    } finally {
      if (!fresh) {
        release(grant);
      }
    }
  }

  private static boolean isFresh(Grant grant) {
    long untilTerm = grant.remaining().toMillis() - Guard.termMarginMillis(grant.ttl());
    return untilTerm >= Math.min(grant.ttl().toMillis() / 4, ENOUGH_MILLIS);
  }

  private static void release(Grant grant) {
    try {
      grant.close();
    } catch (LockstepException ignored) {
      // The grant is lost, or expires soon.
    }
  }
}
