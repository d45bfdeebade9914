package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Report;
import io.lockstep.system.production.SickMemberBed.Role;
import io.lockstep.testing.LogsError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One sick member never stops the majority. All cells share one cluster. The property {@code
 * sick.cells} selects cells by a regular expression, and {@code sick.home} names another build.
 */
@Isolated
@LogsError("the disk is full")
class SickMemberIT {
  private static SickMemberBed bed;

  record Cell(Role role, Sickness sickness) {
    @Override
    public String toString() {
      return role + "-" + sickness;
    }
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    bed = new SickMemberBed(folder);
  }

  @AfterAll
  static void stop() {
    if (bed != null) {
      bed.close();
    }
  }

  /** The order needs few restarts for another heap, and lets the state only grow. */
  static List<Cell> cells() {
    List<Cell> cells = new ArrayList<>();
    for (Role role : Role.values()) {
      for (Sickness sickness : Sickness.values()) {
        cells.add(new Cell(role, sickness));
      }
    }
    cells.removeIf(cell -> cell.sickness == Sickness.LARGE_STATE && cell.role != Role.OBSERVER);
    cells.removeIf(cell -> !cell.toString().matches(System.getProperty("sick.cells", ".*")));
    return cells;
  }

  @ParameterizedTest
  @MethodSource("cells")
  void clientsOfHealthyNodesDoNotNotice(Cell cell) throws IOException {
    Report report = new SickMemberRun(bed, cell.toString(), cell.role, cell.sickness).run();
    System.out.println(report);
    assertTrue(report.held(), report::toString);
  }
}
