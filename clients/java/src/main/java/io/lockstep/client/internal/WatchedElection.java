package io.lockstep.client.internal;

import io.lockstep.client.Election.Leader;
import io.lockstep.client.Json;
import io.lockstep.client.LeaderObserver;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.UnavailableException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The leader of an election, which the thread of a watch updates. */
final class WatchedElection implements LeaderObserver, WatchThread.Receiver {
  private final Api api;
  private final String name;
  private final Consumer<Optional<Leader>> listener;
  private final WatchThread thread;
  private final CountDownLatch loaded = new CountDownLatch(1);
  private final AtomicReference<@Nullable LockstepException> failure = new AtomicReference<>();
  private volatile Optional<Leader> leader = Optional.empty();
  private volatile long confirmedAt;
  private volatile boolean awaitsState = true;

  WatchedElection(
      Api api,
      String name,
      ResumingWatch frames,
      Set<WatchThread> running,
      Consumer<Optional<Leader>> listener) {
    this.api = api;
    this.name = name;
    this.listener = listener;
    this.thread = new WatchThread(frames, this, running);
  }

  /** Starts the updates and waits for the first state. Closes the observer if that fails. */
  void load() throws InterruptedException {
    thread.start();
    try {
      if (!loaded.await(api.settings().timeout().toNanos(), TimeUnit.NANOSECONDS)) {
        String message = "No node sent the leader of '" + name + "' in time. Try again.";
        throw new UnavailableException("unreachable", Outcome.NOT_APPLIED, 0, message, null);
      }
      throwIfEnded();
    } catch (InterruptedException | LockstepException e) {
      close();
      throw e;
    }
  }

  @Override
  public Optional<Leader> leader() {
    throwIfEnded();
    return leader;
  }

  @Override
  public boolean isConnected() {
    return failure.get() == null
        && !awaitsState
        && api.settings().clock().nanos() - confirmedAt < ResumingWatch.SILENCE_MAX.toNanos();
  }

  @Override
  public void close() {
    ended(ResumingWatch.closedError());
    thread.stop();
  }

  @Override
  public void frame(Json frame) {
    confirmedAt = api.settings().clock().nanos();
    switch (frame.text("event")) {
      case "state" -> update(after(Optional.empty(), frame.list("items")));
      case "change" -> update(after(leader, frame.list("events")));
      case "reset" -> awaitsState = true;
      default -> {
        // Progress only confirms the leader.
      }
    }
  }

  @Override
  public void ended(LockstepException reason) {
    if (failure.compareAndSet(null, reason)
        && loaded.getCount() == 0
        && !reason.code().equals("closed")) {
      api.log.warn("The observer of '" + name + "' has stopped. " + reason.getMessage());
    }
    loaded.countDown();
  }

  /** A revision in which the leadership passes on has two events. Only its result counts. */
  private static Optional<Leader> after(Optional<Leader> before, List<Json> events) {
    Optional<Leader> result = before;
    for (Json event : events) {
      result =
          switch (event.text("type")) {
            case "elected", "value" -> Optional.of(Candidate.leaderOf(event));
            case "vacant" -> Optional.empty();
            default -> result;
          };
    }
    return result;
  }

  private void update(Optional<Leader> next) {
    boolean changed = loaded.getCount() > 0 || !next.equals(leader);
    leader = next;
    awaitsState = false;
    loaded.countDown();
    if (changed && failure.get() == null) {
      Listeners.call(listener, next);
    }
  }

  private void throwIfEnded() {
    LockstepException reason = failure.get();
    if (reason != null) {
      throw reason;
    }
  }
}
