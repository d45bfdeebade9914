package io.lockstep.junit;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.ReentrantLock;

/** Names a test's node in a system property, which the client prefers to the environment. */
final class AmbientNode implements AutoCloseable {
  private static final String PROPERTY = "lockstep.testNode";
  private static final ReentrantLock LOCK = new ReentrantLock();

  /** Test classes can be nested, or run in parallel. The latest one counts. */
  private static final Deque<AmbientNode> IN_USE = new ArrayDeque<>();

  private final String endpoint;

  AmbientNode(String endpoint) {
    this.endpoint = endpoint;
  }

  AmbientNode open() {
    update(true);
    return this;
  }

  @Override
  public void close() {
    update(false);
  }

  private void update(boolean inUse) {
    LOCK.lock();
    try {
      IN_USE.remove(this);
      if (inUse) {
        IN_USE.add(this);
      }
      if (IN_USE.isEmpty()) {
        System.clearProperty(PROPERTY);
      } else {
        System.setProperty(PROPERTY, IN_USE.getLast().endpoint);
      }
    } finally {
      LOCK.unlock();
    }
  }
}
