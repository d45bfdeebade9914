package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Derives the state of a lease from its deadline and the clock, and tells the listeners. */
final class LeaseTimer {
  private static final long RETRY_PAUSE_MAX = 1_000_000_000;

  private final String subject;
  private final Clock clock;
  private final ReentrantLock lock = new ReentrantLock();
  private final Listeners listeners = new Listeners();
  private volatile Expiry expiry;
  private volatile boolean doubted;
  private volatile String lossReason = "";
  private State state = State.HELD;
  private long renewAt;
  private boolean renewing;
  private @Nullable String renewalFailure;

  /** The subject begins messages, such as "The lock 'backup'". */
  LeaseTimer(String subject, Clock clock, Expiry expiry) {
    this.subject = subject;
    this.clock = clock;
    this.expiry = expiry;
    this.renewAt = expiry.renewAt();
  }

  Expiry expiry() {
    return expiry;
  }

  State state() {
    return read(() -> state);
  }

  /** Returns whether the lease has ever been in doubt or lost. */
  boolean wasDoubted() {
    return doubted;
  }

  Duration remaining() {
    return read(
        () -> Duration.ofNanos(isLive() ? Math.max(0, expiry.deadline() - clock.nanos()) : 0));
  }

  void check() {
    State present = state();
    if (present == State.IN_DOUBT) {
      String message = subject + " is in doubt, because its renewals fail. Stop the work.";
      throw new LockstepException("grant-in-doubt", Outcome.NOT_APPLIED, message);
    } else if (present == State.LOST) {
      throw lostError();
    } else if (present == State.RELEASED) {
      throw new LockstepException("grant-lost", Outcome.NOT_APPLIED, subject + " was released.");
    }
  }

  LockstepException lostError() {
    String message = subject + " was lost: " + lossReason;
    return new LockstepException("grant-lost", Outcome.NOT_APPLIED, message);
  }

  void onDoubt(Runnable listener) {
    change(
        () -> {
          listeners.doubt.add(listener);
          if (state == State.IN_DOUBT || state == State.LOST) {
            listeners.warn(List.of(listener));
          }
        });
  }

  void onLost(Runnable listener) {
    change(
        () -> {
          listeners.lost.add(listener);
          if (state == State.LOST) {
            listeners.warn(List.of(listener));
          }
        });
  }

  void onRenewed(Runnable listener) {
    change(() -> listeners.renewed.add(listener));
  }

  /** Brings the state up to this time. Returns false if the lease has ended. */
  boolean tick(long now) {
    return readAt(now, this::isLive);
  }

  boolean isDue(long now) {
    return readAt(now, () -> isLive() && !renewing && now - renewAt >= 0);
  }

  /**
   * Returns whether the caller must now renew the lease and report the result.
   *
   * @param early also renew a lease that is due soon, so that it can share a request
   */
  boolean beginRenewal(long now, boolean early) {
    return readAt(
        now,
        () -> {
          long lead = early && renewalFailure == null ? expiry.ttl() / 6 : 0;
          boolean begins = isLive() && !renewing && now + lead - renewAt >= 0;
          renewing |= begins;
          return begins;
        });
  }

  void renewed(Expiry next) {
    change(
        () -> {
          if (!isLive()) {
            return;
          }
          renewing = false;
          renewalFailure = null;
          expiry = next;
          renewAt = next.renewAt();
          if (!next.isInDoubt(clock.nanos())) {
            state = State.HELD;
          }
          listeners.reportRenewal();
        });
  }

  void renewalFailed(String reason) {
    change(
        () -> {
          long now = clock.nanos();
          renewing = false;
          renewalFailure = reason;
          renewAt = now + Math.min(RETRY_PAUSE_MAX, (expiry.deadline() - now) / 50);
        });
  }

  void lose(String reason) {
    change(() -> markLost(reason));
  }

  /** Ends the renewals, and returns the state before that. */
  State release() {
    return read(
        () -> {
          State before = state;
          if (isLive()) {
            state = State.RELEASED;
          }
          return before;
        });
  }

  /** Records that the release came too late. The work has stopped, so no listener runs. */
  void lostBeforeRelease(String reason) {
    change(
        () -> {
          state = State.LOST;
          doubted = true;
          lossReason = reason;
        });
  }

  private boolean isLive() {
    return state == State.HELD || state == State.IN_DOUBT;
  }

  private void advance(long now) {
    if (isLive() && expiry.deadline() - now <= 0) {
      String cause = renewalFailure == null ? "" : " The last one failed: " + renewalFailure;
      markLost("no renewal succeeded in time." + cause);
    } else if (expiry.isInDoubt(now)) {
      markInDoubt();
    }
  }

  private void markInDoubt() {
    if (state == State.HELD) {
      state = State.IN_DOUBT;
      doubted = true;
      listeners.warn(listeners.doubt);
    }
  }

  private void markLost(String reason) {
    markInDoubt();
    if (state == State.IN_DOUBT) {
      state = State.LOST;
      lossReason = reason;
      listeners.warn(listeners.lost);
    }
  }

  private <T> T readAt(long now, Supplier<T> function) {
    lock.lock();
    try {
      advance(now);
      return function.get();
    } finally {
      lock.unlock();
    }
  }

  /** Brings the state up to date, and then evaluates the function under the lock. */
  private <T> T read(Supplier<T> function) {
    return readAt(clock.nanos(), function);
  }

  private void change(Runnable action) {
    read(
        () -> {
          action.run();
          return state;
        });
  }
}
