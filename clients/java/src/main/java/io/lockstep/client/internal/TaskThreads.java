package io.lockstep.client.internal;

import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Makes the threads for the program's tasks: virtual ones for a virtual caller, and otherwise
 * daemons of the platform. The client also runs on Java 17, so it looks up the methods of Java 21.
 */
final class TaskThreads {
  private record Virtual(Method isVirtual, ThreadFactory factory) {}

  private static final @Nullable Virtual VIRTUAL = lookUp();

  private TaskThreads() {}

  /** Returns a thread named {@code lockstep-NAME} that has not started. */
  static Thread likeCaller(String name, Runnable task) {
    if (VIRTUAL == null || !isCallerVirtual()) {
      return Threads.daemon(name, task);
    }
    Thread thread = VIRTUAL.factory.newThread(task);
    thread.setName("lockstep-" + name);
    return thread;
  }

  /**
   * Returns the executor for actions that stop tasks. Each goes into the caller's queue of events.
   * Busy or pinned tasks can occupy all carriers, so that a virtual caller never reads its queue.
   * Its actions therefore also go to a platform thread, and the faster of the two runs them.
   */
  static Executor forStops(Executor callersQueue, Threads threads) {
    if (!isCallerVirtual()) {
      return callersQueue;
    }
    return action -> {
      AtomicBoolean begun = new AtomicBoolean();
      Runnable once =
          () -> {
            if (!begun.getAndSet(true)) {
              action.run();
            }
          };
      callersQueue.execute(once);
      threads.warnings.execute(once);
    };
  }

  static boolean isCallerVirtual() {
    try {
      return VIRTUAL != null && (boolean) VIRTUAL.isVirtual.invoke(Thread.currentThread());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Thread.isVirtual cannot be called", e);
    }
  }

  private static @Nullable Virtual lookUp() {
    try {
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      Class<?> builders = Class.forName("java.lang.Thread$Builder");
      return new Virtual(
          Thread.class.getMethod("isVirtual"),
          (ThreadFactory) builders.getMethod("factory").invoke(builder));
    } catch (ReflectiveOperationException beforeJava21) {
      return null;
    }
  }
}
