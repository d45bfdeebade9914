package io.lockstep.system.harness;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The JVM options of the processes that tests start. */
public final class TestJvmOptions {
  /**
   * Turns on the assertions of Lockstep's packages. This module's POM also puts it into {@code
   * LOCKSTEP_JAVA_OPTS}, for the nodes that the clients' test libraries start.
   */
  public static final String ASSERTIONS = "-ea:io.lockstep...";

  /**
   * The options for a test that measures time, memory or CPU. Test processes run for seconds only,
   * so neither the optimizing compiler nor the compilation of all methods that the class cache
   * lists would pay off.
   */
  public static final String WITHOUT_ASSERTIONS =
      "-Xmx384m -Xms64m -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions"
          + " -XX:-AOTReplayTraining -XX:CompileThresholdScaling=2 -XX:ArchiveRelocationMode=0";

  /** The default options. They turn assertions on, except in the groups that measure. */
  public static final String TEXT = WITHOUT_ASSERTIONS + (groupMeasures() ? "" : " " + ASSERTIONS);

  private TestJvmOptions() {}

  /** Sets the default options, unless the person who runs the tests has set others. */
  public static void addTo(Map<String, String> environment) {
    environment.merge(
        "LOCKSTEP_JAVA_OPTS",
        TEXT,
        (inherited, _) -> inherited.equals(ASSERTIONS) ? TEXT : inherited);
  }

  private static boolean groupMeasures() {
    List<String> groups = List.of(System.getProperty("tests.group", "").split(","));
    return !Collections.disjoint(groups, List.of("limits", "production"));
  }
}
