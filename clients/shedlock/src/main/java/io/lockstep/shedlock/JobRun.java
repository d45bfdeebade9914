package io.lockstep.shedlock;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.FixedLock;
import io.lockstep.client.Json;
import io.lockstep.client.Lockstep;
import io.lockstep.client.WorkResult;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a job: its lock, and its result if the job has reported one. */
final class JobRun {
  private static final Logger LOG = LoggerFactory.getLogger(JobRun.class);
  private static final AtomicLong STARTED = new AtomicLong();

  private final long number = STARTED.incrementAndGet();
  private final Lockstep client;
  private final FixedLock lock;
  private volatile @Nullable WorkResult result;

  JobRun(Lockstep client, FixedLock lock) {
    this.client = client;
    this.lock = lock;
  }

  /** A later run has a greater number. */
  long number() {
    return number;
  }

  FixedLock lock() {
    return lock;
  }

  void setResult(WorkResult stated) {
    result = stated;
  }

  /**
   * As {@link FixedLock#releaseAfter}. An application's wrapper of the lock may take no result. A
   * separate request then reports it, and the lock's release handles each failure of that request.
   */
  boolean releaseAfter(Duration delay) {
    long start = System.nanoTime();
    WorkResult known = result;
    return (known != null && !lock.trySetResult(known) && tryRelease(known, delay))
        || lock.releaseAfter(delay.minusNanos(System.nanoTime() - start));
  }

  private boolean tryRelease(WorkResult known, Duration delay) {
    Json body = Json.object().put("token", lock.token());
    if (delay.compareTo(Duration.ZERO) > 0) {
      body.put("after", delay.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS));
    }
    boolean interrupted = Thread.interrupted();
    try {
      client
          .http()
          .call(
              ApiRequest.post("/v1/locks/" + ApiRequest.escape(lock.name()) + ":release")
                  .header("Lockstep-Result", known.toString())
                  .body(body)
                  .retry(ApiRequest.Retry.REPEATABLE));
      return true;
    } catch (RuntimeException e) {
      LOG.debug("Cannot report the result of the job '{}'.", lock.name(), e);
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
