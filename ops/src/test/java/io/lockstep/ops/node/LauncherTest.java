package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.config.ExitCode;
import io.lockstep.ops.node.FakeCheckout.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher explains its commands, and chooses the heap, class path and locale of the JVM. */
@Execution(ExecutionMode.CONCURRENT)
class LauncherTest {
  @TempDir private Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = new FakeCheckout(directory);
  }

  @Test
  void helpWithoutABuildPrintsTheCommandsAtOnce() throws Exception {
    for (String argument : List.of("help", "--help", "-h")) {
      Run help = checkout.launch(Map.of(), argument);
      assertEquals(0, help.status(), help.output());
      assertTrue(help.output().contains("restore  make the first node"), help.output());
      assertFalse(help.output().contains("Building"), help.output());
    }
  }

  @Test
  void unknownCommandWithoutABuildIsNamedAndListsTheCommands() throws Exception {
    Run unknown = checkout.launch(Map.of(), "state");
    assertEquals(ExitCode.USAGE.status(), unknown.status(), unknown.output());
    assertTrue(unknown.output().contains("unknown command 'state'"), unknown.output());
    assertTrue(unknown.output().contains("recover"), unknown.output());
  }

  @ParameterizedTest
  @CsvSource({
    "'','',-Xms1024m,-Xmx1024m",
    "512m,'',-Xms512m,-Xmx512m",
    "512 MB,'',-Xms512m,-Xmx512m",
    "4GiB,'',-Xms4096m,-Xmx4096m",
    "'',-Xmx512m,-Xms512m,-Xmx512m",
    "'',-Xmx536870912,-Xms512m,-Xmx536870912",
    "'',-Xmx4g,-Xms1024m,-Xmx4g",
    "'',-Xmx512m -Xms64m,-Xms64m,-Xmx512m",
  })
  void heapSizeStartsTheJvmWithAnInitialSizeBelowIt(
      String heap, String options, String initial, String maximum) throws Exception {
    checkout.build();
    Run node =
        checkout.launch(
            Map.of("LOCKSTEP_HEAP", heap, "LOCKSTEP_JAVA_OPTS", options), "node", "--id", "n1");
    assertEquals(0, node.status(), node.output());
    assertEquals(initial, node.last("-Xms"));
    assertEquals(maximum, node.last("-Xmx"));
  }

  @ParameterizedTest
  @CsvSource({"25.0.1,InitiatingHeapOccupancyPercent", "27,G1IHOP", "28-ea,G1IHOP"})
  void eachJavaGetsItsOwnOptionForTheStartOfMarking(String version, String option)
      throws Exception {
    checkout.build();
    checkout.writeRelease(version);
    Run node = checkout.launch(Map.of(), "node");
    assertEquals(
        List.of("-XX:" + option + "=75"),
        node.output().lines().filter(line -> line.endsWith("=75")).toList());
  }

  @ParameterizedTest
  @CsvSource({"512", "much", "-5m", "16m"})
  void heapSizeThatIsNotUnderstoodIsRefused(String heap) throws Exception {
    checkout.build();
    Run node = checkout.launch(Map.of("LOCKSTEP_HEAP", heap), "node");
    assertEquals(ExitCode.USAGE.status(), node.status(), node.output());
    assertTrue(node.output().contains("LOCKSTEP_HEAP is '" + heap + "'"), node.output());
  }

  @Test
  void onlyCertsHasBouncyCastleOnItsClassPath() throws Exception {
    checkout.build();
    Files.createFile(checkout.resolve("ops/target/lockstep/lib/bcprov-1.jar"));
    assertFalse(checkout.launch(Map.of(), "node").output().contains("bcprov"));
    assertTrue(checkout.launch(Map.of(), "certs", "ca").output().contains("ops-1.jar:"));
    assertTrue(checkout.launch(Map.of(), "certs", "ca").output().contains("bcprov-1.jar"));
  }

  /** In the C locale, and in one that is not installed, the JVM can read only ASCII. */
  @ParameterizedTest
  @CsvSource({"C,C", "'',POSIX", "'',''", "xx_XX.UTF-8,C", "'',xx_XX.UTF-8", "'',xx_XX.ISO-8859-1"})
  void jvmGetsAnInstalledLocaleThatKnowsAllCharacters(String all, String language)
      throws Exception {
    checkout.build();
    Run node = checkout.launch(Map.of("LC_ALL", all, "LC_CTYPE", "", "LANG", language), "version");
    assertEquals("locale C.UTF-8", node.last("locale"));
  }
}
