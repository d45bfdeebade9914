package io.lockstep.junit;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Tells the kit which test a thread works for, so that it leaves a parallel test without the kit
 * alone. JUnit loads this class as a service. Do not use it yourself.
 */
public final class RunningTests implements TestExecutionListener {
  /** Each unique id begins with this one, so it stands for any test. */
  private static final String UNKNOWN = "";

  private static final Map<String, Run> CLASSES = new ConcurrentHashMap<>();

  /** No other thread inherits it: a pool serves all tests, whichever has caused its start. */
  private static final ThreadLocal<@Nullable Run> OF_THREAD = new ThreadLocal<>();

  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  /** The execution of a test or of a container. */
  private static final class Run {
    final @Nullable Run previousOfThread = OF_THREAD.get();
    final String id;
    final @Nullable Run parent;
    volatile boolean hasEnded;

    Run(String id, @Nullable Run parent) {
      this.id = id;
      this.parent = parent;
    }
  }

  /** JUnit calls this constructor. */
  public RunningTests() {}

  @Override
  public void executionStarted(TestIdentifier test) {
    Run run = new Run(test.getUniqueId(), test.getParentId().map(runs::get).orElse(null));
    runs.put(run.id, run);
    OF_THREAD.set(run);
    if (test.getSource().orElse(null) instanceof ClassSource source) {
      CLASSES.put(source.getClassName(), run);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Run run = runs.remove(test.getUniqueId());
    if (run != null) {
      run.hasEnded = true;
      CLASSES.values().remove(run);
      OF_THREAD.set(run.previousOfThread);
    }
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
        .walk(
            frames ->
                frames
                    .filter(frame -> frame.getMethodName().endsWith("init>"))
                    .map(frame -> CLASSES.get(frame.getClassName()))
                    .filter(Objects::nonNull)
                    .reduce((inner, outer) -> outer)) // A superclass may be another test class.
        .orElse(null);
  }
}
