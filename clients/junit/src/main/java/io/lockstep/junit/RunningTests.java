package io.lockstep.junit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Tells the kit which test a thread works for, so that it leaves a parallel test without the kit
 * alone. JUnit loads this class as a service. Do not use it yourself.
 */
public final class RunningTests implements TestExecutionListener {
  private final Map<String, TestRuns.Run> runs = new ConcurrentHashMap<>();

  /** JUnit calls this constructor. */
  public RunningTests() {}

  @Override
  public void executionStarted(TestIdentifier test) {
    String id = test.getUniqueId();
    String className =
        test.getSource().orElse(null) instanceof ClassSource source ? source.getClassName() : null;
    runs.put(id, TestRuns.start(id, test.getParentId().map(runs::get).orElse(null), className));
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    TestRuns.Run run = runs.remove(test.getUniqueId());
    if (run != null) {
      TestRuns.end(run);
    }
  }
}
