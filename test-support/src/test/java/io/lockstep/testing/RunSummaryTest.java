package io.lockstep.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.lockstep.testing.RunRecords.Skip;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class RunSummaryTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @TempDir Path folder;

  @Test
  void verifyFailsAboveTheLimitOfNodeProcesses() {
    RunRecords records = new RunRecords(folder, "verify");
    IntStream.range(0, 25).forEach(records::addNodeProcess);
    assertTrue(print());
    assertEquals(
        List.of("The group verify started 25 node processes.", "No test was skipped."), lines());

    records.addNodeProcess(25);
    assertFalse(print());
    assertTrue(lines().getLast().contains("at most 25 node processes"), lines()::toString);
  }

  @Test
  void otherGroupsHaveNoLimitAndDoNotCountForVerify() {
    IntStream.range(0, 26).forEach(new RunRecords(folder, "server")::addNodeProcess);
    assertTrue(print());
    assertEquals("The group server started 26 node processes.", lines().getFirst());
  }

  @Test
  void skippedTestsAreListedByReasonAndFailedOnesWithTheirPlace() {
    LauncherFactory.create(
            LauncherConfig.builder()
                .enablePostDiscoveryFilterAutoRegistration(false)
                .enableTestExecutionListenerAutoRegistration(false)
                .build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(SkippedMethod.class), selectClass(SkippedClass.class))
                .build(),
            new OutcomeListener(Optional.of(new RunRecords(folder, "server"))));

    assertTrue(print());
    assertLinesMatch(
        List.of(
            "These tests were skipped:",
            "  needs example-a: SkippedMethod#skipped",
            "  needs example-b: SkippedClass",
            "Failed in server: SkippedMethod#failed: .*Error at RunSummaryTest.java:.*"),
        lines());
  }

  @Test
  void longListOfOneReasonIsCut() {
    RunRecords records = new RunRecords(folder, "verify");
    IntStream.range(0, 6).forEach(i -> records.add(new Skip("T" + i, "needs\nroot")));
    assertTrue(print());
    assertEquals("  needs root: T0, T1, T2, T3, and 2 more", lines().getLast());
  }

  private boolean print() {
    return RunSummary.print(folder, new PrintStream(output, true, UTF_8));
  }

  private List<String> lines() {
    return output.toString(UTF_8).lines().toList();
  }

  static class SkippedMethod {
    @RepeatedTest(2)
    void skipped() {
      assumeTrue(false, "needs example-a");
    }

    @Test
    void failed() {
      fail();
    }
  }

  static class SkippedClass {
    @BeforeAll
    static void skip() {
      abort("needs example-b");
    }

    @Test
    void neverRuns() {
      fail();
    }
  }
}
