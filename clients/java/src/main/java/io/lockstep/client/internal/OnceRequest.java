package io.lockstep.client.internal;

import io.lockstep.client.Claim;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Once;
import io.lockstep.client.internal.HeldGrant.Acquired;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The builder for claims. It asks for the period at each claim, so a program can keep it.
 *
 * @param periods null if the cluster computes the period from a schedule
 * @param named whether the program has named the period
 */
record OnceRequest(
    GrantClient grants, GrantRequest request, @Nullable Supplier<String> periods, boolean named)
    implements Once {
  private static final long PAUSE_NANOS_MIN = 100_000_000;
  private static final long PAUSE_NANOS_MAX = 5_000_000_000L;

  /** Names a period after its start. The first one began on 1970-01-01 at 00:00 UTC. */
  static String periodAt(Instant time, Duration length) {
    long millis = time.toEpochMilli();
    return Instant.ofEpochMilli(millis - Math.floorMod(millis, length.toMillis())).toString();
  }

  @Override
  public Once ttl(Duration ttl) {
    return with(request.withTtl(ttl));
  }

  @Override
  public Once maxHold(Duration time) {
    return with(request.withIntent(intent -> intent.withMaxHold(time)));
  }

  @Override
  public Once every(Duration interval) {
    Objects.requireNonNull(interval, "interval");
    if (!named) {
      throw new IllegalArgumentException(
          "The work already has an interval or a schedule. Use every() with a named period.");
    }
    return with(request.withIntent(intent -> intent.asJob(interval)));
  }

  private Once with(GrantRequest changed) {
    return new OnceRequest(grants, changed, periods, named);
  }

  @Override
  public Optional<Claim> tryClaim() {
    return GrantClient.unlessBusy(this::claim);
  }

  @Override
  public Claim claim() {
    GrantRequest claim = forPresentPeriod();
    return hold(claim, grants.acquireNow(claim, Duration.ZERO));
  }

  private GrantRequest forPresentPeriod() {
    return periods == null ? request : request.with("period", periods.get());
  }

  private HeldClaim hold(GrantRequest claim, Acquired acquired) {
    String period =
        claim.fields().get("period") instanceof String own
            ? acquired.response().text("period", own)
            : acquired.response().text("period");
    return new HeldClaim(grants.leases, acquired, period);
  }

  @Override
  public boolean run(Duration wait, Task task) throws InterruptedException {
    Objects.requireNonNull(task, "task");
    GrantClient.checkWait(wait);
    HeldClaim claim = await(wait);
    return claim != null
        && GuardedTask.compute(
            claim,
            grant -> {
              task.run(claim);
              return true;
            });
  }

  /** Returns null if there is no work to do. A period has no queue, so the client asks again. */
  private @Nullable HeldClaim await(Duration wait) throws InterruptedException {
    GrantRequest claim =
        forPresentPeriod().withIntent(intent -> wait.isZero() ? intent : intent.waiting());
    Clock clock = grants.api.settings().clock();
    long end = clock.nanos() + Collections.min(List.of(wait, GrantClient.FOREVER)).toNanos();
    for (long pause = PAUSE_NANOS_MIN; ; pause = Math.min(2 * pause, PAUSE_NANOS_MAX)) {
      try {
        return hold(claim, grants.acquire(claim, Duration.ZERO));
      } catch (LockstepException e) {
        boolean running = e.code().equals("period-running");
        long left = end - clock.nanos();
        if (e.code().equals("period-done") || (running && wait.isZero())) {
          return null;
        } else if (left <= 0 || !(running || Failures.isTemporary(e))) {
          throw e;
        }
        if (running && claim.hasSchedule() && e.problem().has("due")) {
          // The wait is for this due time, even if the next one comes meanwhile.
          claim = claim.with("due", e.problem().text("due"));
        }
        grants.api.pause(
            Duration.ofNanos(
                Math.min(left, ThreadLocalRandom.current().nextLong(pause / 2, pause))));
      }
    }
  }
}
