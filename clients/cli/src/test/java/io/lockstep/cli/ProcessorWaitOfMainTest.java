package io.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.client.internal.Clock;
import io.lockstep.client.internal.Resources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command line and the client share only the name of a system property. */
@Isolated
class ProcessorWaitOfMainTest {
  @ParameterizedTest
  @CsvSource({
    "lock, true",
    "elect, true",
    "semaphore, true",
    "once, true",
    "shard, true",
    "status, false",
    "kv, false",
    "locks, false",
    "watch, false"
  })
  void onlyCommandsThatRunAProgramMeasureTheirWaitForAProcessor(String command, boolean measures) {
    assumeTrue(Files.exists(Path.of("/proc/thread-self/schedstat")));
    Properties before = (Properties) System.getProperties().clone();
    Clock none = Resources.SYSTEM.processorWait();
    try {
      Main.excludeProcessorWaitFromTimeouts(command);
      assertEquals(measures, !none.equals(Resources.SYSTEM.processorWait()));
    } finally {
      System.setProperties(before);
    }
  }
}
