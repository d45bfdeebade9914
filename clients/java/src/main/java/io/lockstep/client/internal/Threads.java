package io.lockstep.client.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Creates the client's threads. They are daemons, so they never keep a program running. */
final class Threads {
  private static final Executor UNLIMITED =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          t -> daemon("task", t));

  private Threads() {}

  /** Returns a thread named {@code lockstep-NAME} that has not started. */
  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, "lockstep-" + name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns the shared pool for tasks that may block. It starts a thread if none is idle. */
  static Executor unlimited() {
    return UNLIMITED;
  }

  /** Returns a pool that queues tasks while all its threads are busy, and ends idle threads. */
  static ThreadPoolExecutor pool(String name, int size) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            size, size, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), t -> daemon(name, t));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
