package io.lockstep.junit;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The tests that {@link RunningTests} has reported. It uses no class of the JUnit Platform, which
 * JUnit 4 and TestNG lack.
 */
final class TestRuns {
  /** Each unique id begins with this one, so it stands for any test. */
  private static final String UNKNOWN = "";

  private static final Map<String, Run> CLASSES = new ConcurrentHashMap<>();

  /** No other thread inherits it: a pool serves all tests, whichever has caused its start. */
  private static final ThreadLocal<@Nullable Run> OF_THREAD = new ThreadLocal<>();

  /** The execution of a test or of a container. */
  static final class Run {
    final @Nullable Run previousOfThread = OF_THREAD.get();
    final String id;
    final @Nullable Run parent;
    volatile boolean hasEnded;

    Run(String id, @Nullable Run parent) {
      this.id = id;
      this.parent = parent;
    }
  }

  private TestRuns() {}

  /** Records the start of a test, or of the class with this name. */
  static Run start(String id, @Nullable Run parent, @Nullable String className) {
    Run run = new Run(id, parent);
    OF_THREAD.set(run);
    if (className != null) {
      CLASSES.put(className, run);
    }
    return run;
  }

  static void end(Run run) {
    run.hasEnded = true;
    CLASSES.values().remove(run);
    OF_THREAD.set(run.previousOfThread);
  }

  /** Returns the unique id of a class that runs now. */
  static String of(Class<?> type) {
    Run run = CLASSES.get(type.getName());
    return run == null ? UNKNOWN : run.id;
  }

  /** Returns the unique id of the test or class that runs on this thread. */
  static String ofCaller() {
    Run run = ofConstructor();
    if (run == null) {
      run = OF_THREAD.get();
    }
    while (run != null && run.hasEnded) {
      run = run.parent;
    }
    return run == null ? UNKNOWN : run.id;
  }

  /** JUnit creates the instance for a test before it reports its start, and on any thread. */
  private static @Nullable Run ofConstructor() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .filter(frame -> frame.getMethodName().endsWith("init>"))
                .map(frame -> CLASSES.get(frame.getClassName()))
                .filter(Objects::nonNull)
                .reduce((inner, outer) -> outer)) // A superclass may be another test class.
        .orElse(null);
  }
}
