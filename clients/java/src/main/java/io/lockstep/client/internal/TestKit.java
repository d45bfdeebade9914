package io.lockstep.client.internal;

import java.lang.reflect.Constructor;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node of the test kit. The kit and the client share only two system properties and types
 * of the JDK, so each works beside another version of the other.
 */
final class TestKit {
  /** Names the node while a test uses it. It is empty if that node has failed to start. */
  private static final String NODE = "lockstep.testNode";

  /** Names a class that supplies the result of {@link #nodeOfCaller}. */
  private static final String FINDER = "lockstep.testNodeFinder";

  private TestKit() {}

  /**
   * Returns the source of the variables that replace those of the process. Returns null if the test
   * of the calling thread has no node.
   */
  static @Nullable Supplier<Map<String, String>> nodeOfCaller() {
    String endpoint = System.getProperty(NODE);
    if (endpoint == null) {
      return null;
    }
    Supplier<@Nullable Supplier<Map<String, String>>> finder = finder();
    return finder == null ? () -> variablesFor(endpoint) : finder.get();
  }

  @SuppressWarnings("unchecked") // The kit's class has this type.
  private static @Nullable Supplier<@Nullable Supplier<Map<String, String>>> finder() {
    try {
      Constructor<?> constructor =
          Class.forName(System.getProperty(FINDER, "")).getDeclaredConstructor();
      constructor.setAccessible(true);
      return (Supplier<@Nullable Supplier<Map<String, String>>>) constructor.newInstance();
    } catch (ReflectiveOperationException e) {
      return null; // The kit is an earlier one, or has another class loader.
    }
  }

  private static Map<String, String> variablesFor(String endpoint) {
    if (endpoint.isEmpty()) {
      throw new IllegalStateException(
          "The test node has not started. A test with a LockstepNode parameter shows why.");
    }
    return Map.of("LOCKSTEP_ENDPOINTS", endpoint);
  }
}
