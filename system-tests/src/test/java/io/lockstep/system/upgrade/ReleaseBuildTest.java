package io.lockstep.system.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.testing.Group;
import io.lockstep.testing.InGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

@InGroup(Group.UPGRADE)
class ReleaseBuildTest {
  private static final Path TOP = Path.of("..").toAbsolutePath().normalize();

  @Test
  void copyWithoutHistorySkipsTheTestAndSaysWhy(@TempDir Path copy) {
    TestAbortedException skipped =
        assertThrows(
            TestAbortedException.class,
            () -> ReleaseBuild.build(copy, Release.LAST.commit, "programs"));
    assertTrue(skipped.getMessage().contains("history"), skipped::getMessage);
  }

  @Test
  void secondCallReusesTheBuild() throws IOException {
    Path chart = Release.LAST.chart();
    FileTime built = Files.getLastModifiedTime(chart);

    assertEquals(chart.getParent(), ReleaseBuild.build(TOP, Release.LAST.commit, "chart"));
    assertEquals(built, Files.getLastModifiedTime(chart));
  }

  /** The first release has no chart. The second call shows that the cache keeps no failed build. */
  @Test
  void failedBuildIsAnErrorEachTime() {
    assumeWholeHistory();
    assertFails(Release.FIRST.commit, "packaging/helm/pack");
    assertFails(Release.FIRST.commit, "packaging/helm/pack");
  }

  @Test
  void unknownCommitIsAnError() {
    assumeWholeHistory();
    assertFails("0123456789ab", "0123456789ab");
  }

  private static void assumeWholeHistory() {
    ReleaseBuild.assumeHistory(TOP, Release.FIRST.commit);
  }

  private static void assertFails(String commit, String cause) {
    AssertionFailedError error =
        assertThrows(AssertionFailedError.class, () -> ReleaseBuild.build(TOP, commit, "chart"));
    assertTrue(error.getMessage().contains(cause), error::getMessage);
  }
}
