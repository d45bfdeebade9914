package io.lockstep.http.findings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.FullLink;
import io.lockstep.raft.NodeId;
import io.lockstep.service.Bottlenecks;
import io.lockstep.service.ClientLoad;
import io.lockstep.service.FileShortage;
import io.lockstep.service.SnapshotStrain;
import java.util.List;
import org.junit.jupiter.api.Test;

class BottleneckFindingsTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final Bottlenecks BOTH =
      new Bottlenecks(1_200, List.of(new FullLink(new NodeId("n2"), 4_900_000, 300)));

  @Test
  void slowDiskAndFullLinkAreNamed() {
    List<String> warnings = BottleneckFindings.of(N1, BOTH, 0).stream().map(Finding::text).toList();
    assertEquals(2, warnings.size());
    assertTrue(warnings.get(0).startsWith("The disk of n1 is slow: an fsync takes 1200 ms."));
    assertTrue(warnings.get(1).startsWith("The link from n1 to n2 is full: it carries 4.9 MB/s"));
  }

  @Test
  void shortageOfMemoryIsNamedWhileItsReportIsRecent() {
    SnapshotStrain strain = SnapshotStrain.SHORT_OF_MEMORY;
    String warning = BottleneckFindings.ofSnapshot(N1, strain, 0).getFirst().text();
    assertTrue(warning.startsWith("The heap of n1 is nearly full while it writes a snapshot"));
    assertEquals(List.of(), BottleneckFindings.ofSnapshot(N1, strain, 6_000));
  }

  @Test
  void lowLimitOnOpenFilesIsNamedOnlyWhileTheClientsAreNearIt() {
    FileShortage files = new FileShortage(2_000, 20_972, 1_000, 20_000);
    ClientLoad near = new ClientLoad(900, 0, 0);
    String warning = BottleneckFindings.ofFiles(N1, files, near, 0).getFirst().text();
    assertTrue(warning.startsWith("n1 takes at most 1000 of the 20000 connections"), warning);
    assertTrue(warning.contains("is 2000. Raise that limit to 20972"), warning);
    assertEquals(List.of(), BottleneckFindings.ofFiles(N1, files, new ClientLoad(899, 0, 0), 0));
    assertEquals(List.of(), BottleneckFindings.ofFiles(N1, files, near, 6_000));
    assertEquals(List.of(), BottleneckFindings.ofFiles(N1, files, null, 0));
    assertEquals(List.of(), BottleneckFindings.ofFiles(N1, null, near, 0));
  }

  @Test
  void fastDiskAndOldReportGiveNoWarning() {
    assertEquals(List.of(), BottleneckFindings.of(N1, new Bottlenecks(20, List.of()), 0));
    assertEquals(List.of(), BottleneckFindings.of(N1, BOTH, 6_000));
  }
}
