package io.lockstep.ops.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.sun.management.UnixOperatingSystemMXBean;
import io.lockstep.service.FileShortage;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenFileLimitTest {
  @ParameterizedTest
  @CsvSource({
    "65536, 2, 65140, 20000",
    "20000, 2, 19604, 19092",
    "20000, 64, 19232, 18720",
    "1024, 2, 628, 550",
    "256, 2, 85, 75",
    "4, 2, 1, 1"
  })
  void clientsGetWhatTheReserveLeaves(long files, int processors, int sockets, int connections) {
    OpenFileLimit limit = new OpenFileLimit(files, processors);
    assertEquals(sockets, limit.socketsMax());
    assertEquals(connections, limit.connectionsMax(20_000));
  }

  @Test
  void advisedLimitIsTheLowestThatSuffices() {
    assertEquals(
        new FileShortage(4_096, 20_908, 3_238, 20_000),
        new OpenFileLimit(4_096, 2).shortage(20_000));
    assertEquals(19_999, new OpenFileLimit(20_907, 2).connectionsMax(20_000));
    assertEquals(20_000, new OpenFileLimit(20_908, 2).connectionsMax(20_000));
    assertNull(new OpenFileLimit(4_096, 2).shortage(3_238));
  }

  @Test
  void softLimitCounts() {
    String limits = "Max processes  10  20  processes\nMax open files   1024   4096   files\n";
    assertEquals(new OpenFileLimit(1_024, 2), OpenFileLimit.parse(limits, 2));
  }

  @Test
  void unknownLimitAllowsAnyNumber() {
    OpenFileLimit unknown = OpenFileLimit.parse("", 2);
    assertEquals(Integer.MAX_VALUE, unknown.socketsMax());
    assertNull(unknown.shortage(Integer.MAX_VALUE));
    assertEquals(unknown, OpenFileLimit.parse("Max open files  unlimited  unlimited  files", 2));
  }

  @Test
  void limitOfTheProcessIsThatOfTheJvm() {
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    assertEquals(system.getMaxFileDescriptorCount(), OpenFileLimit.ofProcess().files());
  }
}
