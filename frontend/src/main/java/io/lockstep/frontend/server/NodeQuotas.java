package io.lockstep.frontend.server;

import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.frontend.request.QuotaProblems;
import io.lockstep.kv.apply.Usage;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limits of users that each node enforces on its own: open watches, open requests and requests
 * per second. Also counts the requests that any quota has refused. Thread-safe.
 */
public final class NodeQuotas {
  private static final long SECOND_NANOS = 1_000_000_000;

  /** The longest time for which deletes without an effect use up a user's rate. */
  private static final long DEBT_NANOS_MAX = 10 * SECOND_NANOS;

  /** The limit on open requests applies to each of these groups separately. */
  enum RequestGroup {
    /** Requests with a large body whose command is not known yet. */
    UPLOADS,
    RENEWALS_AND_RELEASES,
    OTHERS
  }

  /** The open requests that are counted together. */
  record Slot(String user, RequestGroup group) {}

  /** The refusals that are counted together. */
  public record Refusal(QuotaSubject subject, QuotaLimit limit) {}

  private final Map<String, Long> watches = new ConcurrentHashMap<>();
  private final Map<Slot, Long> requests = new ConcurrentHashMap<>();

  /** The time up to which each user with a rate limit has used its requests. */
  private final Map<String, AtomicLong> usedUntilNanos = new ConcurrentHashMap<>();

  private final Map<Refusal, Long> refusals = new ConcurrentHashMap<>();

  /**
   * Counts a request, or throws if it exceeds the user's rate. A user that has paused may send the
   * requests of one second at once. Refused requests do not count.
   */
  void countRequest(String user, long perSecond, long nowNanos) {
    long waitNanos = tryCountRequest(user, perSecond, nowNanos);
    if (waitNanos > 0) {
      Problem problem = refuse(user, QuotaLimit.REQUESTS_PER_SECOND, perSecond, perSecond);
      throw new ProblemException(problem.retryAfter(Math.ceilDiv(waitNanos, 1_000_000)));
    }
  }

  /** Counts a request and returns 0, or returns the nanoseconds until the rate allows one. */
  public long tryCountRequest(String user, long perSecond, long nowNanos) {
    return count(user, perSecond, nowNanos, SECOND_NANOS);
  }

  /** Counts a request that has already passed, even if it exceeds the rate. */
  public void countAfterwards(String user, long perSecond, long nowNanos) {
    count(user, perSecond, nowNanos, DEBT_NANOS_MAX);
  }

  /** Whether {@link #countAfterwards} has exceeded the rate by the requests of a second. */
  public boolean isInDebt(String user, long nowNanos) {
    AtomicLong usedUntil = usedUntilNanos.get(user);
    return usedUntil != null && usedUntil.get() - nowNanos >= 2 * SECOND_NANOS;
  }

  private long count(String user, long perSecond, long nowNanos, long aheadNanosMax) {
    long interval = SECOND_NANOS / perSecond;
    AtomicLong usedUntil = usedUntilNanos.computeIfAbsent(user, _ -> new AtomicLong(nowNanos));
    while (true) {
      long before = usedUntil.get();
      long ahead = Math.max(0, before - nowNanos) + interval;
      if (ahead > aheadNanosMax) {
        return ahead - aheadNanosMax;
      }
      if (usedUntil.compareAndSet(before, nowNanos + ahead)) {
        return 0;
      }
    }
  }

  /** Counts an open request, or throws if its group has {@code max} already. */
  void openRequest(Slot slot, long max) {
    requests.compute(
        slot,
        (_, before) -> {
          long open = before == null ? 0 : before;
          if (open >= max) {
            throw new ProblemException(refuse(slot.user(), QuotaLimit.OPEN_REQUESTS, max, open));
          }
          return open + 1;
        });
  }

  void closeRequest(Slot slot) {
    requests.computeIfPresent(slot, (_, open) -> open == 1 ? null : open - 1);
  }

  /** Counts new watches, or throws if the user would have more than {@code max}. */
  public void openWatches(String user, int count, long max) {
    watches.compute(
        user,
        (_, before) -> {
          long open = before == null ? 0 : before;
          if (open + count > max) {
            throw new ProblemException(refuse(user, QuotaLimit.WATCHES, max, open));
          }
          return open + count;
        });
  }

  public void closeWatches(String user, int count) {
    watches.computeIfPresent(user, (_, open) -> open == count ? null : open - count);
  }

  private Problem refuse(String user, QuotaLimit limit, long max, long used) {
    Failure.QuotaReached reached =
        new Failure.QuotaReached(QuotaSubject.user(user), limit, max, used);
    countRefusal(reached);
    return QuotaProblems.of(reached);
  }

  public void countRefusal(Failure.QuotaReached reached) {
    refusals.merge(new Refusal(reached.subject(), reached.limit()), 1L, Long::sum);
  }

  /** The number of requests to this node that each limit has refused. A live view. */
  public Map<Refusal, Long> refusals() {
    return Collections.unmodifiableMap(refusals);
  }

  /** As {@link Usage#of}, but with the watches and open requests of this node. */
  public long used(Usage usage, QuotaSubject subject, QuotaLimit limit) {
    if (limit == QuotaLimit.OPEN_REQUESTS) {
      return requests.getOrDefault(new Slot(subject.name().utf8(), RequestGroup.OTHERS), 0L);
    }
    return limit == QuotaLimit.WATCHES
        ? watches.getOrDefault(subject.name().utf8(), 0L)
        : usage.of(subject, limit);
  }
}
