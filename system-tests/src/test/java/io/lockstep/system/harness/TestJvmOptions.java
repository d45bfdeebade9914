package io.lockstep.system.harness;

/** The JVM options of the processes that tests start. */
public final class TestJvmOptions {
  /**
   * Test processes run for seconds only, so neither the optimizing compiler nor the compilation of
   * all methods that the class cache lists would pay off.
   */
  public static final String TEXT =
      "-Xmx384m -Xms64m -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions"
          + " -XX:-AOTReplayTraining -XX:CompileThresholdScaling=2 -XX:ArchiveRelocationMode=0";

  private TestJvmOptions() {}
}
