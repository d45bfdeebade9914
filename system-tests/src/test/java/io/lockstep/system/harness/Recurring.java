package io.lockstep.system.harness;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Repeats an action until {@link #end}. */
public final class Recurring {
  private final CountDownLatch ended = new CountDownLatch(1);
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /** One repetition. It pauses with {@link Recurring#pause}. */
  public interface Round {
    void run(Recurring recurring) throws Exception;
  }

  public static Recurring start(String name, Round round) {
    Recurring recurring = new Recurring();
    Thread.ofPlatform().name(name).daemon().start(() -> recurring.run(round));
    return recurring;
  }

  private void run(Round round) {
    try {
      while (ended.getCount() > 0) {
        round.run(this);
      }
      done.complete(null);
    } catch (Exception | AssertionError failed) {
      done.completeExceptionally(failed);
    }
  }

  /** Pauses. Returns whether to continue. */
  public boolean pause(long millis) throws InterruptedException {
    return !ended.await(millis, TimeUnit.MILLISECONDS);
  }

  /** Stops the repetition, and waits for the last round. */
  public void end() throws Exception {
    ended.countDown();
    done.get(60, TimeUnit.SECONDS);
  }
}
