package io.lockstep.junit;

import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives the clients of one test class or method a node in place of the environment's cluster. */
final class AmbientNode implements AutoCloseable {
  /** An earlier client, or one with another class loader, sees only this property. */
  private static final String PROPERTY = "lockstep.testNode";

  private static final ReentrantLock LOCK = new ReentrantLock();

  /** Test classes can be nested, or run in parallel. The latest one counts. */
  private static final Deque<AmbientNode> IN_USE = new ConcurrentLinkedDeque<>();

  static {
    System.setProperty("lockstep.testNodeFinder", Finder.class.getName());
  }

  /** The client creates it by its name. */
  static final class Finder implements Supplier<@Nullable Supplier<Map<String, String>>> {
    @Override
    public @Nullable Supplier<Map<String, String>> get() {
      return ofCaller();
    }
  }

  private final String test;
  private final Supplier<String> endpoint;
  private final Map<String, String> environmentBefore = new HashMap<>(System.getenv());

  /**
   * Creates it closed.
   *
   * @param test the unique id of the class or method
   * @param endpoint throws if the node has failed to start
   */
  AmbientNode(String test, Supplier<String> endpoint) {
    this.test = test;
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

  private static @Nullable Supplier<Map<String, String>> ofCaller() {
    if (IN_USE.isEmpty()) {
      return null;
    }
    String caller = TestRuns.ofCaller();
    for (Iterator<AmbientNode> nodes = IN_USE.descendingIterator(); nodes.hasNext(); ) {
      AmbientNode node = nodes.next();
      if (caller.startsWith(node.test) || node.test.startsWith(caller)) {
        return node::environment;
      }
    }
    return null;
  }

  /** A variable that has changed since the test began is a stub of that test. */
  private Map<String, String> environment() {
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables.entrySet().removeAll(environmentBefore.entrySet());
    variables.values().removeIf(value -> value == null || value.isBlank());
    variables.computeIfAbsent("LOCKSTEP_ENDPOINTS", name -> endpoint.get());
    return variables;
  }

  private void update(boolean inUse) {
    LOCK.lock();
    try {
      // Other threads read without the lock, so an open node never leaves the queue for a moment.
      boolean wasInUse = IN_USE.contains(this);
      if (inUse) {
        IN_USE.add(this);
      }
      if (wasInUse) {
        IN_USE.removeFirstOccurrence(this);
      }
      publish();
    } finally {
      LOCK.unlock();
    }
  }

  private static void publish() {
    if (IN_USE.isEmpty()) {
      System.clearProperty(PROPERTY);
      return;
    }
    try {
      System.setProperty(PROPERTY, IN_USE.getLast().endpoint.get());
    } catch (RuntimeException notStarted) {
      // The first use of the node reports this. An assumption may skip the tests before.
      System.setProperty(PROPERTY, "");
    }
  }
}
