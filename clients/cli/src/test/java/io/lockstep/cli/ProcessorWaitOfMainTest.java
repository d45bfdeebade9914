package io.lockstep.cli;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.client.internal.Clock;
import io.lockstep.client.internal.Resources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** The command line and the client share only the name of a system property. */
@Isolated
class ProcessorWaitOfMainTest {
  @Test
  void clientOfTheCommandLineMeasuresItsWaitForAProcessor() {
    assumeTrue(Files.exists(Path.of("/proc/thread-self/schedstat")));
    Properties before = (Properties) System.getProperties().clone();
    Clock none = Resources.SYSTEM.processorWait();
    try {
      Main.excludeProcessorWaitFromTimeouts();
      assertNotSame(none, Resources.SYSTEM.processorWait());
    } finally {
      System.setProperties(before);
    }
  }
}
