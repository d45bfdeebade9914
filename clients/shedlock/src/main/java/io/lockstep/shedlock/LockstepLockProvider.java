package io.lockstep.shedlock;

import io.lockstep.client.FixedLock;
import io.lockstep.client.LockBuilder;
import io.lockstep.client.Lockstep;
import io.lockstep.client.LockstepException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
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

  private final Lockstep client;
  private final String prefix;
  private final Map<String, Duration> periods;

  /** Creates a provider that uses ShedLock's names unchanged. The caller closes the client. */
  public LockstepLockProvider(Lockstep client) {
    this(client, "");
  }

  /** Creates a provider that puts a prefix, such as {@code shop/}, before each lock's name. */
  public LockstepLockProvider(Lockstep client, String prefix) {
    this(client, prefix, Map.of());
  }

  private LockstepLockProvider(Lockstep client, String prefix, Map<String, Duration> periods) {
    this.periods = periods;
    this.client = client;
    this.prefix = prefix;
  }

  /** Returns a provider whose job of this name is late if a whole period passes without a run. */
  public LockstepLockProvider withPeriod(String name, Duration every) {
    Map<String, Duration> all = new HashMap<>(periods);
    all.put(name, every);
    return new LockstepLockProvider(client, prefix, all);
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
      LockBuilder builder = client.lock(prefix + name);
      Duration every = periods.get(name);
      return (every == null ? builder.job() : builder.job(every))
          .tryAcquireFor(ttl(configuration))
          .map(lock -> new JobLock(configuration, lock, JobLocks.register(name, lock)));
    } catch (LockstepException e) {
      throw failure("take", prefix + name, e);
    }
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

    private final FixedLock lock;
    private final Runnable unregister;

    JobLock(LockConfiguration configuration, FixedLock lock, Runnable unregister) {
      super(configuration);
      this.lock = lock;
      this.unregister = unregister;
    }

    @Override
    protected void doUnlock() {
      unregister.run();
      Duration rest = lockConfiguration.getLockAtLeastFor().minusNanos(System.nanoTime() - start);
      try {
        if (!lock.releaseAfter(rest)) {
          LOG.warn(
              "The lock '{}' ended before its job did, so another instance may have run the"
                  + " job at the same time. Check that lockAtMostFor ({}) is long enough.",
              lock.name(),
              lockConfiguration.getLockAtMostFor());
        }
      } catch (LockstepException e) {
        throw failure("release", lock.name(), e);
      }
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
      try {
        return lock.extend(ttl(next))
            ? Optional.of(new JobLock(next, lock, unregister))
            : Optional.empty();
      } catch (LockstepException e) {
        throw failure("extend", lock.name(), e);
      }
    }
  }
}
