package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.IdGenerator;
import io.lockstep.client.Ids.Range;
import io.lockstep.client.Json;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Serves ids from two blocks. One fetch runs at a time, so the blocks arrive in order. */
final class BlockGenerator implements IdGenerator {
  private static final int BLOCK_SIZE_MAX = 1_000_000;
  private static final long CONFIRM_AFTER = Duration.ofSeconds(10).toNanos();
  private static final long UNCONFIRMED_MAX = Duration.ofSeconds(30).toNanos();
  private static final long PAUSE_AFTER_FAILURE = Duration.ofSeconds(1).toNanos();

  private final Api api;
  private final Clock clock;
  private final String path;
  private final int blockSize;
  private final ReentrantLock lock = new ReentrantLock();

  /** The unused ids of the present block begin here, and end before {@link #end}. */
  private long next;

  private long end;
  private @Nullable Range ahead;

  /** The cluster of the blocks. */
  private String cluster = "";

  /** The cluster still served the sequence after this time. */
  private long confirmedAt;

  private long pausedUntil;

  /** The size of the next block. It is smaller after a whole one did not fit. */
  private int nextSize;

  private @Nullable Fetch running;

  /** Takes a block, or only confirms the cluster with an id that it discards. */
  private final class Fetch implements Runnable {
    private final CountDownLatch ended = new CountDownLatch(1);
    private final long startedAt = clock.nanos();
    private final boolean takesBlock = needsBlock();
    private int count = takesBlock ? nextSize : 1;
    private volatile @Nullable Throwable failure;

    @Override
    public void run() {
      try {
        Response response = request();
        Json json = response.json();
        Range ids =
            new Range(Long.parseLong(json.text("first")), Long.parseLong(json.text("last")));
        finish(() -> store(ids, response.head.clusterId));
      } catch (RuntimeException | Error e) {
        fail(e);
      }
    }

    /** Halves the count until the ids fit below the maximum of the sequence. */
    private Response request() {
      while (true) {
        try {
          // A retry without a key only leaves a gap.
          return api.call(
              Request.post(path).query("count", count).retry(ApiRequest.Retry.REPEATABLE));
        } catch (LockstepException e) {
          if (count == 1 || !isExhausted(e)) {
            throw e;
          }
          count /= 2;
        }
      }
    }

    private void store(Range ids, String source) {
      keepOnlyBlocksOf(source);
      confirmedAt = startedAt;
      if (takesBlock) {
        ahead = ids;
        nextSize = blockSize;
      }
    }

    private void fail(Throwable cause) {
      failure = cause;
      finish(() -> {
        pausedUntil = clock.nanos() + PAUSE_AFTER_FAILURE;
        if (isExhausted(cause)) {
          // The refusal also confirms the cluster, so the last ids in memory stay usable.
          confirmedAt = startedAt;
          nextSize = 1;
        }
      });
    }

    private void finish(Runnable update) {
      lock.lock();
      try {
        update.run();
        running = null;
      } finally {
        lock.unlock();
        ended.countDown();
      }
    }

    /** Returns the failure, if there is one. */
    private @Nullable Throwable await() {
      try {
        ended.await();
        return failure;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new LockstepException(
            "interrupted", Outcome.NOT_APPLIED, 0, "The call was interrupted.", e);
      }
    }
  }

  BlockGenerator(Api api, String sequence, int blockSize) {
    if (blockSize < 1 || blockSize > BLOCK_SIZE_MAX) {
      throw new IllegalArgumentException(
          "The block size is " + blockSize + ". Give 1 to " + BLOCK_SIZE_MAX + ".");
    }
    this.api = api;
    this.clock = api.settings().clock();
    this.path = "/v1/ids/" + Request.escape(sequence) + ":next";
    this.blockSize = blockSize;
    this.nextSize = blockSize;
    this.pausedUntil = clock.nanos();
  }

  @Override
  public long next() {
    Throwable failure = null;
    while (true) {
      api.requireOpen();
      long now = clock.nanos();
      Fetch awaited;
      lock.lock();
      try {
        keepOnlyBlocksOf(api.cluster.id());
        if (next == end && ahead != null) {
          next = ahead.first();
          end = ahead.last() + 1;
          ahead = null;
        }
        if (next < end && now - confirmedAt < UNCONFIRMED_MAX) {
          return take(now);
        } else if (failure instanceof RuntimeException e) {
          throw e;
        } else if (failure instanceof Error e) {
          throw e;
        }
        awaited = fetch();
      } finally {
        lock.unlock();
      }
      failure = awaited.await();
    }
  }

  private long take(long now) {
    long id = next++;
    if ((needsBlock() || now - confirmedAt >= CONFIRM_AFTER) && now - pausedUntil >= 0) {
      fetch();
    }
    return id;
  }

  private boolean needsBlock() {
    return ahead == null && end - next <= blockSize / 2;
  }

  private void keepOnlyBlocksOf(String current) {
    if (!current.equals(cluster)) {
      next = end;
      ahead = null;
    }
    // With the same instance, the next comparison reads no characters.
    cluster = current;
  }

  /** Starts a fetch unless one runs. It has its own thread, so no interrupt of a caller ends it. */
  private Fetch fetch() {
    Fetch fetch = running;
    if (fetch == null) {
      fetch = new Fetch();
      if (api.threads.tasks.tryExecuteNow(fetch)) {
        running = fetch;
      } else {
        fetch.fail(Threads.noResources("start a thread"));
      }
    }
    return fetch;
  }

  private static boolean isExhausted(Throwable failure) {
    return failure instanceof LockstepException e && e.code().equals("ids-exhausted");
  }
}
