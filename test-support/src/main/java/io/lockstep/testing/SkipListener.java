package io.lockstep.testing;

import io.lockstep.testing.RunRecords.Skip;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints and records each skipped test with its reason. Maven prints no reasons, and does not even
 * count a class whose assumption fails before the first test.
 */
public final class SkipListener implements TestExecutionListener {
  private static final String NO_REASON = "no reason given";

  private final Optional<RunRecords> records;

  /** JUnit calls this constructor. */
  public SkipListener() {
    this(RunRecords.ofThisRun());
  }

  SkipListener(Optional<RunRecords> records) {
    this.records = records;
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    Skip skip = new Skip(name(test), reason.replaceFirst("^Assumption failed: ", ""));
    System.out.println("Skipped " + skip.test() + ": " + skip.reason());
    records.ifPresent(run -> run.add(skip));
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      executionSkipped(test, result.getThrowable().map(Throwable::getMessage).orElse(NO_REASON));
    }
  }

  private static String name(TestIdentifier test) {
    TestSource source = test.getSource().orElse(null);
    if (source instanceof MethodSource method) {
      return method.getJavaClass().getSimpleName() + "#" + method.getMethodName();
    }
    return source instanceof ClassSource type
        ? type.getJavaClass().getSimpleName()
        : test.getDisplayName();
  }
}
