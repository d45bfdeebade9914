package io.lockstep.frontend.request;

import io.lockstep.kv.command.Failure;
import io.lockstep.kv.command.QuotaLimit;
import io.lockstep.kv.command.QuotaSubject;

/** The error responses for the quotas of prefixes and users. */
public final class QuotaProblems {
  private static final int QUOTED_CHARACTERS_MAX = 200;
  private static final long HISTORY_RETRY_MILLIS = 1_000;

  private QuotaProblems() {}

  public static Problem of(Failure.OfQuota failure) {
    return switch (failure) {
      case Failure.QuotaReached reached -> reached(reached);
      case Failure.QuotaNotFound _ ->
          Problem.of(ProblemCode.NAME_NOT_FOUND, "this prefix or user has no quota: check the name")
              .withHttpAdvice("GET /v1/quotas lists the quotas");
      case Failure.TooManyQuotas(long limit) ->
          Problems.limited(
              ProblemCode.TOO_MANY_ITEMS, "quotas are allowed: remove one first", limit);
    };
  }

  private static Problem reached(Failure.QuotaReached reached) {
    QuotaSubject subject = reached.subject();
    QuotaLimit limit = reached.limit();
    String name = subject.name().utf8();
    boolean isRate = limit == QuotaLimit.REQUESTS_PER_SECOND;
    String detail =
        ("the request would exceed the quota of the %s '%s', which allows %s %s%s: %s,"
                + " or ask an administrator to raise the quota")
            .formatted(
                subject.kind().text(),
                quoted(name),
                reached.max(),
                reached.max() == 1 ? singular(limit) : limit.text().replace('_', ' '),
                isRate ? "" : " (" + reached.used() + " in use)",
                remedy(limit));
    ProblemCode code =
        limit.isTransient()
            ? ProblemCode.RATE_LIMITED
            : subject.kind() == QuotaSubject.Kind.PREFIX
                ? ProblemCode.PREFIX_QUOTA_EXCEEDED
                : ProblemCode.USER_QUOTA_EXCEEDED;
    Problem problem =
        Problem.of(code, detail).with("quota", limit.text()).with("limit", reached.max());
    if (Utf8.valid(subject.name())) {
      problem = problem.with(subject.kind().text(), name);
    }
    if (limit.isTransient()) {
      problem =
          problem.retryAfter(
              limit == QuotaLimit.HISTORY_BYTES ? HISTORY_RETRY_MILLIS : Problems.jittered());
    }
    return isRate ? problem : problem.with("used", reached.used());
  }

  private static String quoted(String name) {
    return Utf8.printable(
        name.codePointCount(0, name.length()) <= QUOTED_CHARACTERS_MAX
            ? name
            : name.substring(0, name.offsetByCodePoints(0, QUOTED_CHARACTERS_MAX)) + "...");
  }

  private static String singular(QuotaLimit limit) {
    return switch (limit) {
      case KEYS -> "key";
      case BYTES -> "byte";
      case LEASES -> "lease";
      case LOCKS -> "lock";
      case STORED_ANSWERS -> "stored answer";
      case WATCHES -> "watch";
      case REQUESTS_PER_SECOND -> "request per second";
      case HISTORY_BYTES -> "history byte";
      case OBJECT_BYTES -> "object byte";
      case OPEN_REQUESTS -> "open request";
    };
  }

  private static String remedy(QuotaLimit limit) {
    return switch (limit) {
      case KEYS, BYTES -> "delete keys under the prefix";
      case LEASES -> "revoke leases, release locks or delete keys with a TTL";
      case LOCKS -> "release locks or cancel waits";
      case STORED_ANSWERS -> "send fewer idempotency keys";
      case WATCHES -> "close watches on this node";
      case REQUESTS_PER_SECOND -> "slow down";
      case HISTORY_BYTES -> "write less often or smaller values while history_bytes refills";
      case OBJECT_BYTES -> "reuse names, remove latches, periods, groups and pools of worker ids";
      case OPEN_REQUESTS -> "send fewer requests at once";
    };
  }
}
