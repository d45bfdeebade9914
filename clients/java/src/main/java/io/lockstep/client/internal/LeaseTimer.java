package io.lockstep.client.internal;

import io.lockstep.client.Grant.State;
import io.lockstep.client.GrantLostException;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Derives the state of a lease from its deadline and the clock, and tells the listeners. */
final class LeaseTimer {
  private static final long RETRY_PAUSE_MAX = 1_000_000_000;

  private final String subject;
  private final Clock clock;
  private final Log log;
  private final ReentrantLock lock = new ReentrantLock();
  private final Listeners own;

  /** The client's own listeners. They need no thread, so they must neither block nor call back. */
  final Listeners signals = new Listeners(Runnable::run, Runnable::run);

  /** Each shard on the lease has its own listeners, which end with its task. */
  private final Set<Listeners> subscribers = new LinkedHashSet<>();

  private volatile Expiry expiry;
  private volatile boolean doubted;
  private volatile boolean stopping;
  private volatile String lossReason = "";
  private State state = State.HELD;
  private long renewAt;
  private @Nullable Long holdEnd;
  private @Nullable Long closedAt;
  private boolean remindedOfClose;
  private volatile boolean overdue;
  private boolean renewing;
  private long askedAt;
  private @Nullable String renewalFailure;
  private volatile @Nullable Handle handle;

  /** The object that the program got, and the stack of the call that returned it. */
  private record Handle(WeakReference<Object> object, Throwable origin) {}

  /** The subject begins messages, such as "The lock 'backup'". */
  LeaseTimer(String subject, Clock clock, Expiry expiry, Log log, Threads threads) {
    this.own = new Listeners(threads);
    this.log = log;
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

  /** Whether the deadline is within an eighth of the ttl, unless the program has released it. */
  boolean isNearDeadline() {
    return state() != State.RELEASED && expiry.deadline() - clock.nanos() < expiry.ttl() / 8;
  }

  boolean isEndangered() {
    return isNearDeadline() || state() == State.LOST;
  }

  /** Whether it is lost, and the program has not reacted to that by the present exit or close. */
  boolean isLostWithoutExit() {
    return state() == State.LOST && !own.warningDependsOnCaller();
  }

  void check() {
    switch (state()) {
      case HELD -> {}
      case IN_DOUBT -> {
        String message = subject + " is in doubt, because " + doubtReason() + ". Stop the work.";
        throw new GrantLostException("grant-in-doubt", Outcome.NOT_APPLIED, 0, message, null);
      }
      case LOST -> throw lostError();
      case RELEASED ->
          throw new GrantLostException(
              "grant-lost", Outcome.NOT_APPLIED, 0, subject + " was released.", null);
    }
  }

  /** The cause of the doubt, as a result names it. */
  String stopReason() {
    return overdue ? "max-hold" : stopping ? "closed" : "doubt";
  }

  String doubtReason() {
    if (overdue) {
      return "it has reached its maxHold";
    }
    return stopping ? "the client was closed" : "its renewals fail";
  }

  /** After this time the grant stays in doubt, and the renewals go on. Null sets no limit. */
  void limitHold(@Nullable Duration time) {
    if (time != null) {
      change(() -> holdEnd = clock.nanos() + time.toNanos());
    }
  }

  LockstepException lostError() {
    return new GrantLostException("grant-lost", Outcome.NOT_APPLIED, 0, lossMessage(), null);
  }

  private String lossMessage() {
    return subject + " was lost: " + lossReason;
  }

  void onDoubt(Runnable listener) {
    onDoubt(own, listener);
  }

  void onDoubt(Listeners listeners, Runnable listener) {
    change(() -> {
      subscribers.add(listeners);
      listeners.doubt.add(listener);
      if (state == State.IN_DOUBT || state == State.LOST) {
        listeners.warn(List.of(listener));
      }
    });
  }

  void onLost(Runnable listener) {
    onLost(own, listener);
  }

  void onLost(Listeners listeners, Runnable listener) {
    change(() -> {
      subscribers.add(listeners);
      listeners.lost.add(listener);
      if (state == State.LOST) {
        listeners.warn(List.of(listener));
      }
    });
  }

  void onRenewed(Runnable listener) {
    onRenewed(own, listener);
  }

  void onRenewed(Listeners listeners, Runnable listener) {
    change(() -> {
      subscribers.add(listeners);
      listeners.renewed.add(listener);
    });
  }

  void remove(Listeners listeners) {
    change(() -> subscribers.remove(listeners));
  }

  /**
   * Logs a warning if the program drops this object without closing it. The renewals continue,
   * because a program may hold a lock for its whole life without a reference.
   */
  void warnIfUnreachable(Object object) {
    if (log.isEnabled()) {
      handle = new Handle(new WeakReference<>(object), new Throwable("It was acquired here"));
    }
  }

  /** Brings the state up to this time. Returns false if the lease has ended. */
  boolean tick(long now) {
    return readAt(
        now,
        () -> {
          if (closedAt != null && !remindedOfClose && now - closedAt >= expiry.ttl() && isLive()) {
            remindedOfClose = true;
            log.warn(
                subject
                    + " is still held a ttl after the client was closed,"
                    + " because its work goes on."
                    + " Closing causes doubt, but no loss: end the work at an interrupt"
                    + " or in onDoubt, and not only in onLost.");
          }
          Handle present = handle;
          if (present != null && present.object.refersTo(null) && isLive()) {
            handle = null;
            String message =
                " is still held, but the program has no reference to it. The client renews it until"
                    + " the client is closed. Close each grant and lease after its work.";
            log.warn(subject + message, present.origin);
          }
          return isLive();
        });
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
          askedAt = begins ? now : askedAt;
          return begins;
        });
  }

  /**
   * Returns whether an unanswered renewal needs a second request beside it. That happens at most
   * four times, between half of the TTL and the doubt.
   */
  boolean beginHedge(long now) {
    return readAt(
        now,
        () -> {
          boolean late = expiry.deadline() - now <= expiry.ttl() / 2 && !expiry.isInDoubt(now);
          boolean begins = isLive() && renewing && late && now - askedAt >= expiry.ttl() / 15;
          askedAt = begins ? now : askedAt;
          return begins;
        });
  }

  void renewed(Expiry next) {
    change(() -> {
      boolean overtaken = !renewing && next.deadline() - expiry.deadline() < 0;
      if (!isLive() || overtaken) {
        return;
      }
      renewing = false;
      renewalFailure = null;
      expiry = next;
      renewAt = next.renewAt();
      if (state == State.IN_DOUBT && !stopping && !next.isInDoubt(clock.nanos())) {
        state = State.HELD;
        log.info(subject + " is held again, because a renewal has succeeded.");
      }
      subscribers.forEach(Listeners::reportRenewal);
    });
  }

  void renewalFailed(String reason) {
    change(() -> {
      if (!renewing) {
        return; // A hedge has succeeded.
      }
      long now = clock.nanos();
      renewing = false;
      renewalFailure = reason;
      renewAt = now + Math.min(RETRY_PAUSE_MAX, (expiry.deadline() - now) / 50);
    });
  }

  /** Begins a doubt that no renewal ends, because the client is closed. */
  void stopWork() {
    stopping = true;
    change(() -> {
      closedAt = closedAt == null ? clock.nanos() : closedAt;
      markInDoubt();
    });
  }

  void lose(String reason) {
    change(() -> markLost(reason));
  }

  /** Ends the renewals, and returns the state before that. */
  State release() {
    return read(() -> {
      State before = state;
      if (isLive()) {
        state = State.RELEASED;
      }
      return before;
    });
  }

  /** Records that the release came too late. The work has stopped, so no listener runs. */
  void lostBeforeRelease(String reason) {
    change(() -> {
      state = State.LOST;
      doubted = true;
      lossReason = reason;
      log.warn(lossMessage());
    });
  }

  private boolean isLive() {
    return state == State.HELD || state == State.IN_DOUBT;
  }

  private void advance(long now) {
    if (isLive() && expiry.deadline() - now <= 0) {
      markLost("no renewal succeeded in time." + lastFailure());
    } else if (isLive() && !overdue && holdEnd != null && now - holdEnd >= 0) {
      overdue = true;
      stopping = true;
      markInDoubt();
      log.warn(subject + " has reached its maxHold, so its work must stop.");
    } else if (state == State.HELD && expiry.isInDoubt(now)) {
      markInDoubt();
      log.warn(subject + " is in doubt: no renewal succeeded in time." + lastFailure());
    }
  }

  private String lastFailure() {
    return renewalFailure == null ? "" : " The last one failed: " + renewalFailure;
  }

  private void markInDoubt() {
    if (state == State.HELD) {
      state = State.IN_DOUBT;
      doubted = true;
      subscribers.forEach(listeners -> listeners.warn(listeners.doubt));
    }
  }

  private void markLost(String reason) {
    markInDoubt();
    if (state == State.IN_DOUBT) {
      state = State.LOST;
      lossReason = reason;
      subscribers.forEach(listeners -> listeners.warn(listeners.lost));
      log.warn(lossMessage());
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
    read(() -> {
      action.run();
      return state;
    });
  }
}
