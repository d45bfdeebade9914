package io.lockstep.client.internal;

import io.lockstep.client.Bytes;
import io.lockstep.client.Change;
import io.lockstep.client.KeyValue;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.PrefixCache;
import io.lockstep.client.UnavailableException;
import io.lockstep.client.WatchEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The copy of a prefix, which the thread of a watch updates. */
final class WatchedPrefix implements PrefixCache, KeyEventReceiver {
  private final Clock clock;
  private final Executor threads;
  private final WatchThread thread;
  private final List<Consumer<WatchEvent>> listeners = new CopyOnWriteArrayList<>();
  private final CompletableFuture<LockstepException> end = new CompletableFuture<>();

  /** Keeps an event from passing between a new listener's state and its registration. */
  private final ReentrantLock delivery = new ReentrantLock();

  /** Guards the following fields. Listeners run without it, so they do not delay reads. */
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition advanced = lock.newCondition();
  private final Map<Bytes, KeyValue> items = new TreeMap<>();
  private long revision;
  private long confirmedAt;
  private boolean awaitsState = true;

  WatchedPrefix(ResumingWatch frames, Set<WatchThread> running, Api api) {
    this.clock = api.settings().clock();
    this.threads = api.threads.tasks;
    this.thread = new WatchThread(frames, this, running);
  }

  /** Starts the updates and waits for the first state. Closes the cache if that fails. */
  void load(Duration timeout) throws InterruptedException {
    thread.start();
    boolean loaded = false;
    try {
      loaded = awaitRevision(0, timeout);
    } finally {
      if (!loaded) {
        close();
      }
    }
    if (!loaded) {
      throw new UnavailableException(
          "unreachable",
          Outcome.NOT_APPLIED,
          0,
          "No node sent all keys of the prefix in time. Raise the client's timeout.",
          null);
    }
  }

  @Override
  public Optional<KeyValue> get(Bytes key) {
    return read(() -> Optional.ofNullable(items.get(key)));
  }

  @Override
  public List<KeyValue> list() {
    return read(() -> List.copyOf(items.values()));
  }

  @Override
  public long revision() {
    return read(() -> revision);
  }

  @Override
  public boolean isConnected() {
    lock.lock();
    try {
      return !end.isDone()
          && !awaitsState
          && clock.nanos() - confirmedAt < ResumingWatch.SILENCE_MAX.toNanos();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean awaitRevision(long wanted, Duration wait) throws InterruptedException {
    long left = TimeUnit.NANOSECONDS.convert(wait);
    lock.lockInterruptibly();
    try {
      while (revision() < wanted || awaitsState) {
        if (left <= 0) {
          return false;
        }
        left = advanced.awaitNanos(left);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void addListener(Consumer<WatchEvent> listener) {
    delivery.lock();
    try {
      listener.accept(read(() -> new WatchEvent.State(revision, list())));
      listeners.add(listener);
    } finally {
      delivery.unlock();
    }
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Listeners.call reports a failure.
  public void onEnd(Consumer<LockstepException> listener) {
    Objects.requireNonNull(listener, "listener");
    end.thenAcceptAsync(reason -> Listeners.call(listener, reason), threads);
  }

  @Override
  public void close() {
    ended(ResumingWatch.closedError());
    thread.stop();
  }

  @Override
  public void event(WatchEvent event) {
    delivery.lock();
    try {
      update(() -> apply(event));
      listeners.forEach(listener -> Listeners.call(listener, event));
    } finally {
      delivery.unlock();
    }
  }

  @Override
  public void progress(long complete) {
    update(() -> revision = Math.max(revision, complete));
  }

  @Override
  public void ended(LockstepException reason) {
    update(() -> end.complete(reason));
  }

  private void apply(WatchEvent event) {
    awaitsState = event instanceof WatchEvent.Reset;
    if (event instanceof WatchEvent.State state) {
      items.clear();
      state.items().forEach(item -> items.put(item.key(), item));
      revision = state.revision();
    } else if (event instanceof WatchEvent.Changes changes) {
      for (Change change : changes.changes()) {
        change
            .current()
            .ifPresentOrElse(item -> items.put(item.key(), item), () -> items.remove(change.key()));
      }
      revision = changes.revision();
    }
  }

  private void update(Runnable change) {
    lock.lock();
    try {
      change.run();
      confirmedAt = clock.nanos();
      advanced.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private <T> T read(Supplier<T> reader) {
    lock.lock();
    try {
      if (end.isDone()) {
        throw end.join();
      }
      return reader.get();
    } finally {
      lock.unlock();
    }
  }
}
