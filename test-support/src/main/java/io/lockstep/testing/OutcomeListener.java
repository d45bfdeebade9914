package io.lockstep.testing;

import io.lockstep.testing.RunRecords.Skip;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Prints and records each skipped test with its reason. Maven prints no reasons, and does not even
 * count a class whose assumption fails before the first test. Also records each failed test,
 * because the output of later groups buries Maven's report.
 */
public final class OutcomeListener implements TestExecutionListener {
  private static final String NO_REASON = "no reason given";
  private static final int FAILURE_CHARACTERS_MAX = 500;
  private static final int FRAMES_MAX = 3;

  private final Optional<RunRecords> records;

  /** JUnit calls this constructor. */
  public OutcomeListener() {
    this(RunRecords.ofThisRun());
  }

  OutcomeListener(Optional<RunRecords> records) {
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
    } else if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      String cause = result.getThrowable().map(OutcomeListener::describe).orElse(NO_REASON);
      records.ifPresent(run -> run.addFailure(name(test), cause));
    }
  }

  private static String describe(Throwable failure) {
    String text = failure.toString();
    return text.substring(0, Math.min(text.length(), FAILURE_CHARACTERS_MAX))
        + Stream.of(failure.getStackTrace())
            .filter(frame -> frame.getClassName().startsWith("io.lockstep."))
            .limit(FRAMES_MAX)
            .map(frame -> " at " + frame.getFileName() + ":" + frame.getLineNumber())
            .collect(Collectors.joining());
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
