package io.lockstep.spring.integration;

import io.lockstep.client.Grant;
import io.lockstep.client.LockBuilder;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/**
 * Keeps the queue position of each {@link LockRegistryLeaderInitiator}, which waits by calling
 * {@code tryLock} with a short time again and again. One wait in the cluster spans these calls.
 * Other callers leave the queue when their time is over, because they may never call again.
 */
final class InitiatorWaits {
  private static final String SELECTOR =
      LockRegistryLeaderInitiator.class.getName() + "$LeaderSelector";

  /** Leaves room for proxies and wrappers between the initiator and the registry. */
  private static final int FRAMES_MAX = 32;

  /** An initiator that stops between two calls gives no notice, so its wait ends after a second. */
  private static final Executor AFTER_GRACE_PERIOD =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  /** A wait between two calls. The thread that removes it from the map owns it. */
  private static final class Paused {
    final CompletableFuture<Grant> grant;

    Paused(CompletableFuture<Grant> grant) {
      this.grant = grant;
    }
  }

  private final Map<ThreadLocks.Key, Paused> paused = new ConcurrentHashMap<>();

  /** Returns whether an initiator is obtaining the lock of its election on this thread. */
  static boolean isCalledByInitiator() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .limit(FRAMES_MAX)
                .anyMatch(frame ->
                    frame.getClassName().equals(SELECTOR)
                        && frame.getMethodName().equals("<init>")));
  }

  /** Begins or continues the wait of a thread. The result is empty if the time is over. */
  Optional<Grant> await(ThreadLocks.Key key, LockBuilder lock, Duration time)
      throws InterruptedException {
    Paused earlier = paused.remove(key);
    CompletableFuture<Grant> wait =
        earlier != null ? earlier.grant : lock.acquireAsync(ChronoUnit.FOREVER.getDuration());
    try {
      return Optional.of(wait.get(TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS));
    } catch (TimeoutException e) {
      pause(key, new Paused(wait));
      return Optional.empty();
    } catch (InterruptedException e) {
      cancel(wait, Releases::closeOrLog);
      throw e;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  /** Ends the waits that are between two calls. */
  void cancelAll() {
    paused.forEach((key, wait) -> cancelIfPaused(key, wait, Releases::closeOrLog));
  }

  private void pause(ThreadLocks.Key key, Paused wait) {
    paused.put(key, wait);
    // The whole JVM shares the timer's thread, so a release must not block it.
    AFTER_GRACE_PERIOD.execute(() -> cancelIfPaused(key, wait, Releases::closeInBackground));
  }

  private void cancelIfPaused(ThreadLocks.Key key, Paused wait, Consumer<Grant> release) {
    if (paused.remove(key, wait)) {
      cancel(wait.grant, release);
    }
  }

  private static void cancel(CompletableFuture<Grant> wait, Consumer<Grant> release) {
    if (!wait.cancel(true) && !wait.isCompletedExceptionally()) {
      release.accept(wait.join());
    }
  }
}
