package io.lockstep.shedlock;

import io.lockstep.client.FixedLock;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Schedule;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A provider whose locks are Lockstep's locks. Nothing renews them: {@code lockAtMostFor} also ends
 * the lock of a job that still runs. The cluster measures the times, so the clocks of the
 * application's machines do not matter. A job reads its fencing token from {@link JobLocks}.
 */
public final class LockstepLockProvider implements ExtensibleLockProvider {
  private static final Logger LOG = LoggerFactory.getLogger(LockstepLockProvider.class);
  private static final Duration TTL_MIN = Duration.ofSeconds(1);
  private static final Duration TTL_MAX = Duration.ofHours(24);

  /** The attempts that omit a refused schedule. An upgraded cluster gets it after them. */
  private static final int ATTEMPTS_AFTER_REFUSAL = 100;

  private final Lockstep client;
  private final String prefix;
  private final Map<String, Duration> periods;

  /** Null if the jobs withdraw their schedules. */
  private final @Nullable Function<LockConfiguration, Optional<Schedule>> schedules;

  /** For each job whose schedule the cluster has refused, the attempts that will still omit it. */
  private final Map<String, Integer> refused = new ConcurrentHashMap<>();

  /** Creates a provider that uses ShedLock's names unchanged. The caller closes the client. */
  public LockstepLockProvider(Lockstep client) {
    this(client, "");
  }

  /** Creates a provider that puts a prefix, such as {@code shop/}, before each lock's name. */
  public LockstepLockProvider(Lockstep client, String prefix) {
    this(client, prefix, Map.of(), job -> Optional.empty());
  }

  private LockstepLockProvider(
      Lockstep client,
      String prefix,
      Map<String, Duration> periods,
      @Nullable Function<LockConfiguration, Optional<Schedule>> schedules) {
    this.schedules = schedules;
    this.periods = periods;
    this.client = client;
    this.prefix = prefix;
  }

  /** Returns a provider whose job of this name is late if a whole period passes without a run. */
  public LockstepLockProvider withPeriod(String name, Duration every) {
    Map<String, Duration> all = new HashMap<>(periods);
    all.put(name, every);
    return new LockstepLockProvider(client, prefix, all, schedules);
  }

  /**
   * Returns a provider that asks this function for the schedule of each job without a period. If
   * the cluster refuses a schedule, the provider logs a warning and takes the lock without it.
   */
  public LockstepLockProvider withSchedules(
      Function<LockConfiguration, Optional<Schedule>> schedules) {
    return new LockstepLockProvider(
        client, prefix, periods, Objects.requireNonNull(schedules, "schedules"));
  }

  /** Returns a provider whose runs withdraw the schedules that the cluster has for their jobs. */
  public LockstepLockProvider withoutSchedules() {
    return new LockstepLockProvider(client, prefix, periods, null);
  }

  /**
   * Takes the lock without waiting. The result is empty only if the lock is busy.
   *
   * @throws IllegalArgumentException if {@code lockAtMostFor} is longer than 24 h
   * @throws LockException if the cluster is unreachable or refuses the request
   */
  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    String name = configuration.getName();
    try {
      return tryAcquire(configuration)
          .map(JobRun::new)
          .map(run -> new JobLock(configuration, run, JobLocks.register(name, run)));
    } catch (LockstepException e) {
      throw failure("take", prefix + name, e);
    }
  }

  private Optional<FixedLock> tryAcquire(LockConfiguration configuration) {
    String name = configuration.getName();
    LockBuilder builder = client.lock(prefix + name);
    Duration ttl = ttl(configuration);
    Duration every = periods.get(name);
    if (every != null) {
      return builder.job(every).tryAcquireFor(ttl);
    }
    if (schedules == null) {
      return builder.unscheduledJob().tryAcquireFor(ttl);
    }
    Integer left = refused.computeIfPresent(name, (job, attempts) -> Math.max(-1, attempts - 1));
    boolean omitsSchedule = left != null && left >= 0;
    Optional<Schedule> schedule = omitsSchedule ? Optional.empty() : schedules.apply(configuration);
    if (schedule.isEmpty()) {
      return builder.job().tryAcquireFor(ttl);
    }
    try {
      return builder.job(schedule.get()).tryAcquireFor(ttl);
    } catch (LockstepException e) {
      if (!canConcernSchedule(e)) {
        throw e;
      }
      // If this fails too, the schedule was not the cause.
      Optional<FixedLock> lock = builder.job().tryAcquireFor(ttl);
      refused.put(name, ATTEMPTS_AFTER_REFUSAL);
      LOG.warn(
          "The job '{}' runs without its schedule, so the cluster cannot report a missed run."
              + " {} was refused: {}",
          prefix + name,
          schedule.get(),
          e.getMessage());
      return lock;
    }
  }

  private static boolean canConcernSchedule(LockstepException error) {
    return error.status() == 400 || error.status() == 422;
  }

  private static Duration ttl(LockConfiguration configuration) {
    Duration time = configuration.getLockAtMostFor();
    if (time.compareTo(TTL_MAX) > 0) {
      throw new IllegalArgumentException(
          "lockAtMostFor of '"
              + configuration.getName()
              + "' is "
              + time
              + ", but Lockstep keeps a lock for at most 24 h. Shorten it,"
              + " and extend the lock while the job runs.");
    }
    return time.compareTo(TTL_MIN) < 0 ? TTL_MIN : time;
  }

  private static LockException failure(String verb, String name, LockstepException cause) {
    return new LockException(
        "Cannot " + verb + " the lock '" + name + "': " + cause.getMessage(), cause);
  }

  private static final class JobLock extends AbstractSimpleLock {
    /** The cluster granted the lock before this time, so lockAtLeastFor is never cut short. */
    private final long start = System.nanoTime();

    private final JobRun run;
    private final Runnable unregister;

    JobLock(LockConfiguration configuration, JobRun run, Runnable unregister) {
      super(configuration);
      this.run = run;
      this.unregister = unregister;
    }

    @Override
    protected void doUnlock() {
      unregister.run();
      Duration rest = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - start);
      try {
        if (!run.releaseAfter(rest)) {
          LOG.warn(
              "The lock '{}' ended before its job did, so another instance may have run the"
                  + " job at the same time. Check that lockAtMostFor ({}) is long enough.",
              run.lock().name(),
              lockConfiguration.getLockAtMostFor());
        }
      } catch (LockstepException e) {
        throw failure("release", run.lock().name(), e);
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      try {
        return run.lock().extend(ttl(next))
            ? Optional.of(new JobLock(next, run, unregister))
            : Optional.empty();
      } catch (LockstepException e) {
        throw failure("extend", run.lock().name(), e);
      }
    }
  }
}
