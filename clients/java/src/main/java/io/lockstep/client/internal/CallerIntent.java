package io.lockstep.client.internal;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a request for a grant that travel in headers.
 *
 * @param holding LEASE:TOKEN for each grant that the caller keeps until its wait ends
 */
record CallerIntent(
    List<String> holding,
    boolean failsOnDeadlock,
    @Nullable Duration maxHold,
    Map<String, String> headers) {
  static final CallerIntent NONE = new CallerIntent(List.of(), false, null, Map.of());

  private static final String JOB = "Lockstep-Job";
  private static final int HOLDING_MAX = 16;
  private static final Duration HOLD_MAX = Duration.ofDays(365);
  static final Duration EVERY_MAX = Duration.ofDays(366);

  CallerIntent whileHolding(String lease, long token) {
    if (!lease.matches("[0-9a-f]{17,31}") || token < 1) {
      throw new IllegalArgumentException(
          "The lease or the fencing token is not valid. Give leaseId() and token() of a grant.");
    }
    return whileHolding(List.of(lease + ":" + token));
  }

  /** Of too many grants it keeps the latest. */
  CallerIntent whileHolding(List<String> more) {
    if (more.isEmpty()) {
      return this;
    }
    List<String> all = Stream.concat(holding.stream(), more.stream()).toList();
    return new CallerIntent(
        all.subList(Math.max(0, all.size() - HOLDING_MAX), all.size()),
        failsOnDeadlock,
        maxHold,
        headers);
  }

  CallerIntent failingOnDeadlock() {
    return new CallerIntent(holding, true, maxHold, headers);
  }

  CallerIntent withMaxHold(Duration time) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(HOLD_MAX) > 0) {
      throw new IllegalArgumentException("maxHold is " + time + ". Give 1 ms to 365 days.");
    }
    return new CallerIntent(holding, failsOnDeadlock, time, headers);
  }

  CallerIntent asJob(@Nullable Duration every) {
    if (every != null && (every.toSeconds() < 1 || every.compareTo(EVERY_MAX) > 0)) {
      throw new IllegalArgumentException("The period is " + every + ". Give 1 s to 366 days.");
    }
    return with(JOB, every == null ? "true" : Request.duration(every));
  }

  /** Tells the cluster that this host's clock has selected the period. */
  CallerIntent withPeriodLength(Duration length) {
    return asJob(length).with("Lockstep-Period-Length", Request.duration(length));
  }

  CallerIntent asUnscheduledJob() {
    return asJob(null).with("Lockstep-Schedule", "none");
  }

  boolean statesInterval() {
    return !headers.getOrDefault(JOB, "true").equals("true");
  }

  CallerIntent withOwner(String owner) {
    return with("Lockstep-Owner", Request.escape(owner));
  }

  /** Keeps a refusal out of the cluster's reports, because a wait follows it. */
  CallerIntent waiting() {
    return with("Lockstep-Waiting", "true");
  }

  private CallerIntent with(String header, String value) {
    Map<String, String> all = new HashMap<>(headers);
    all.put(header, value);
    return new CallerIntent(holding, failsOnDeadlock, maxHold, all);
  }

  Request addToImmediate(Request request) {
    headers.forEach(request::header);
    return maxHold == null
        ? request
        : request.header("Lockstep-Max-Hold", Request.duration(maxHold));
  }

  Request addToQueued(Request request) {
    if (!holding.isEmpty()) {
      request.header("Lockstep-Holding", String.join(",", holding));
    }
    if (failsOnDeadlock) {
      request.header("Lockstep-On-Deadlock", "fail");
    }
    return addToImmediate(request);
  }
}
