package io.lockstep.http.server;

import io.lockstep.http.request.Problem;
import io.lockstep.http.request.ProblemException;
import io.lockstep.http.request.QuotaProblems;
import io.lockstep.kv.apply.Usage;
import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limits of users that each node enforces on its own: open watches and requests per second.
 * Also counts the requests that any quota has refused. Thread-safe.
 */
public final class NodeQuotas {
  private static final long SECOND_NANOS = 1_000_000_000;

  /** The refusals that are counted together. */
  public record Refusal(QuotaSubject subject, QuotaLimit limit) {}

  private final Map<String, Long> watches = new ConcurrentHashMap<>();

  /** The time up to which each user with a rate limit has used its requests. */
  private final Map<String, AtomicLong> usedUntilNanos = new ConcurrentHashMap<>();

  private final Map<Refusal, Long> refusals = new ConcurrentHashMap<>();

  /**
   * Counts a request, or throws if it exceeds the user's rate. A user that has paused may send the
   * requests of one second at once. Refused requests do not count.
   */
  void countRequest(String user, long perSecond, long nowNanos) {
    long interval = SECOND_NANOS / perSecond;
    AtomicLong usedUntil = usedUntilNanos.computeIfAbsent(user, _ -> new AtomicLong(nowNanos));
    while (true) {
      long before = usedUntil.get();
      long ahead = Math.max(0, before - nowNanos) + interval;
      if (ahead > SECOND_NANOS) {
        Problem problem = refuse(user, QuotaLimit.REQUESTS_PER_SECOND, perSecond, perSecond);
        throw new ProblemException(
            problem.retryAfter(Math.ceilDiv(ahead - SECOND_NANOS, 1_000_000)));
      }
      if (usedUntil.compareAndSet(before, nowNanos + ahead)) {
        return;
      }
    }
  }

  /** Counts new watches, or throws if the user would have more than {@code max}. */
  void openWatches(String user, int count, long max) {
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

  void closeWatches(String user, int count) {
    watches.computeIfPresent(user, (_, open) -> open == count ? null : open - count);
  }

  private Problem refuse(String user, QuotaLimit limit, long max, long used) {
    Failure.QuotaReached reached =
        new Failure.QuotaReached(QuotaSubject.user(user), limit, max, used);
    countRefusal(reached);
    return QuotaProblems.of(reached);
  }

  void countRefusal(Failure.QuotaReached reached) {
    refusals.merge(new Refusal(reached.subject(), reached.limit()), 1L, Long::sum);
  }

  /** The number of requests to this node that each limit has refused. A live view. */
  public Map<Refusal, Long> refusals() {
    return Collections.unmodifiableMap(refusals);
  }

  /** As {@link Usage#of}, but with the watches of this node. */
  public long used(Usage usage, QuotaSubject subject, QuotaLimit limit) {
    return limit == QuotaLimit.WATCHES
        ? watches.getOrDefault(subject.name().utf8(), 0L)
        : usage.of(subject, limit);
  }
}
