package io.lockstep.client.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * A pool that also works while the process can start no thread: tasks then wait for the threads
 * that it has. No failure of a task ends a thread. The caller starts at most one thread, and that
 * thread starts the next, so thousands of tasks do not hold the caller up.
 */
final class Workers implements Executor {
  private static final long IDLE_MAX = Duration.ofSeconds(10).toNanos();

  private final Resources resources;
  private final String name;
  private final int limit;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Set<Thread> threads = new HashSet<>();

  /** The threads without a task, also those that are starting. */
  private int idle;

  private boolean reserved;
  private boolean reserveEnded;

  Workers(Resources resources, String name, int limit) {
    this.resources = resources;
    this.name = name;
    this.limit = limit;
  }

  @Override
  public void execute(Runnable task) {
    tryExecute(task);
  }

  /** Queues the task. Returns false if the pool has no thread, so that the task must wait. */
  boolean tryExecute(Runnable task) {
    return locked(() -> {
      tasks.add(task);
      changed.signal();
      return grow();
    });
  }

  /** Runs the task only if a thread can begin it at once. */
  boolean tryExecuteNow(Runnable task) {
    return locked(() -> (idle > tasks.size() || startThread()) && tryExecute(task));
  }

  /** Keeps a thread ready from now on. Returns whether the pool has one. */
  boolean reserve() {
    return locked(() -> {
      reserved = !reserveEnded;
      return grow() || reserveEnded;
    });
  }

  /** Lets each thread end as soon as it has no task. */
  void endReserve() {
    locked(() -> {
      reserved = false;
      reserveEnded = true;
      changed.signalAll();
      return true;
    });
  }

  /** Starts a thread if tasks wait for one. Returns whether the pool has a thread. */
  boolean catchUp() {
    return locked(() -> tasks.isEmpty() ? !threads.isEmpty() : grow());
  }

  int queued() {
    return locked(tasks::size);
  }

  /** Drops the queued tasks, and interrupts those that run. */
  void cancelAll() {
    locked(() -> {
      tasks.clear();
      threads.forEach(Thread::interrupt);
      return true;
    });
  }

  /** A reserved pool stays one thread ahead, because a task may block for good. */
  private boolean grow() {
    if (idle == 0 && (reserved || !tasks.isEmpty())) {
      startThread();
    }
    return !threads.isEmpty();
  }

  private boolean startThread() {
    if (threads.size() >= limit) {
      return false;
    }
    try {
      Thread thread = Threads.daemon(name, this::work);
      resources.start(thread);
      threads.add(thread);
      idle++;
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  private void work() {
    boolean needed = true;
    while (needed) {
      try {
        needed = runNext();
      } catch (Throwable e) {
        Threads.report(e);
      }
    }
  }

  private boolean runNext() {
    Optional<Runnable> task = locked(this::awaitTask);
    if (task.isEmpty()) {
      return false;
    }
    try {
      task.get().run();
      return true;
    } finally {
      locked(() -> ++idle);
    }
  }

  /** Returns nothing if this thread must end. */
  private Optional<Runnable> awaitTask() {
    long left = IDLE_MAX;
    while (tasks.isEmpty()) {
      if (reserveEnded || (left <= 0 && (idle > 1 || !reserved))) {
        idle--;
        threads.remove(Thread.currentThread());
        return Optional.empty();
      }
      try {
        left = changed.awaitNanos(left > 0 ? left : IDLE_MAX);
      } catch (InterruptedException ignored) {
        // The interrupt was meant for a task.
      }
    }
    Thread.interrupted();
    Runnable task = tasks.remove();
    idle--;
    grow();
    return Optional.of(task);
  }

  private <T> T locked(Supplier<T> function) {
    lock.lock();
    try {
      return function.get();
    } finally {
      lock.unlock();
    }
  }
}
