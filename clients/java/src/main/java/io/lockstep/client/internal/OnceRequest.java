package io.lockstep.client.internal;

import io.lockstep.client.Claim;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Once;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The builder for claims. It asks for the period at each claim, so a program can keep it. */
record OnceRequest(GrantClient grants, GrantRequest request, Supplier<String> periods)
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
    return new OnceRequest(grants, request.withTtl(ttl), periods);
  }

  @Override
  public Once maxHold(Duration time) {
    return new OnceRequest(grants, request.withIntent(intent -> intent.withMaxHold(time)), periods);
  }

  @Override
  public Optional<Claim> tryClaim() {
    String period = periods.get();
    return grants
        .tryAcquire(request.with("period", period))
        .map(acquired -> new HeldClaim(grants.leases, acquired, period));
  }

  @Override
  public Claim claim() {
    String period = periods.get();
    return new HeldClaim(
        grants.leases, grants.acquireNow(request.with("period", period), Duration.ZERO), period);
  }

  @Override
  public boolean run(Duration wait, Task task) throws InterruptedException {
    Objects.requireNonNull(task, "task");
    GrantClient.checkWait(wait);
    HeldClaim claim = await(periods.get(), wait);
    return claim != null
        && GuardedTask.compute(
            claim,
            grant -> {
              task.run(claim);
              return true;
            });
  }

  /** Returns null if there is no work to do. A period has no queue, so the client asks again. */
  private @Nullable HeldClaim await(String period, Duration wait) throws InterruptedException {
    GrantRequest claim =
        request
            .with("period", period)
            .withIntent(intent -> wait.isZero() ? intent : intent.waiting());
    Clock clock = grants.api.settings().clock();
    long end = clock.nanos() + Collections.min(List.of(wait, GrantClient.FOREVER)).toNanos();
    for (long pause = PAUSE_NANOS_MIN; ; pause = Math.min(2 * pause, PAUSE_NANOS_MAX)) {
      try {
        return new HeldClaim(grants.leases, grants.acquire(claim, Duration.ZERO), period);
      } catch (LockstepException e) {
        boolean running = e.code().equals("period-running");
        long left = end - clock.nanos();
        if (e.code().equals("period-done") || (running && wait.isZero())) {
          return null;
        } else if (left <= 0 || !(running || Failures.isTemporary(e))) {
          throw e;
        }
        grants.api.pause(
            Duration.ofNanos(
                Math.min(left, ThreadLocalRandom.current().nextLong(pause / 2, pause))));
      }
    }
  }
}
