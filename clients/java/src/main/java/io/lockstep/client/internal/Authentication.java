package io.lockstep.client.internal;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the credentials for the attempts of one call, also after the cluster has refused some.
 */
final class Authentication {
  private static final Duration PATIENCE_MAX = Duration.ofSeconds(10);
  private static final Duration RELOAD_PAUSE = Duration.ofMillis(250);

  /** A supplier may return a new token each time, and the cluster may refuse them all. */
  private static final int RENEWALS_MAX = 3;

  private final Api api;
  private final Credentials credentials;
  private final long reloadLimit;
  private final LongSupplier timeLeft;
  private Credentials.@Nullable Used newest;
  private Credentials.@Nullable Used fallback;
  private int renewals;

  /**
   * Both times are in nanoseconds: the limit for one reload, and the remaining time of the call.
   */
  Authentication(Api api, long reloadLimit, LongSupplier timeLeft) {
    this.api = api;
    this.credentials = api.credentials;
    this.reloadLimit = reloadLimit;
    this.timeLeft = timeLeft;
  }

  Credentials.Used next() throws InterruptedException {
    if (fallback != null) {
      return fallback;
    }
    newest = credentials.get(timeLeft);
    return newest;
  }

  /** Reads the credentials again. Returns whether the next attempt has other ones. */
  boolean renew() throws InterruptedException {
    long until = System.nanoTime() + reloadLimit;
    LongSupplier left = () -> Math.min(timeLeft.getAsLong(), until - System.nanoTime());
    if (newest == null || renewals == RENEWALS_MAX || !credentials.renew(newest, left)) {
      return false;
    }
    renewals++;
    fallback = null;
    return true;
  }

  /**
   * Looks for other credentials after a 401. Returns whether there are some.
   *
   * @param patient the call is a wait or a watch, which should survive a renewal that is a bit late
   */
  boolean replaceRefused(boolean patient) throws InterruptedException {
    if (renew()) {
      return true;
    }
    Credentials.Used accepted = credentials.lastAccepted();
    if (accepted == null || !credentials.areRenewable()) {
      return false;
    }
    // A token file that is only partly written looks like a token.
    if (fallback == null && !accepted.equals(newest)) {
      fallback = accepted;
      return true;
    }
    return patient && awaitRenewal();
  }

  private boolean awaitRenewal() throws InterruptedException {
    long patience = Math.min(PATIENCE_MAX.toNanos(), api.settings().timeout().toNanos());
    long until = System.nanoTime() + patience;
    while (until - System.nanoTime() > 0 && timeLeft.getAsLong() > 0) {
      api.pause(RELOAD_PAUSE);
      if (renew()) {
        return true;
      }
    }
    return false;
  }
}
