package io.lockstep.system.production;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.Report;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each disturbance once, on one test bed. */
@Isolated
class ProductionIT {
  private static TestBed bed;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    bed = new TestBed(Settings.DEFAULT, folder);
  }

  @AfterAll
  static void stop() {
    if (bed != null) {
      bed.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void healthyHoldersKeepTheirGrants(Disturbance disturbance) throws IOException {
    Report report = new DisturbanceRun(bed, disturbance).run();
    System.out.println(report);
    assertTrue(report.held(), report::toString);
  }
}
