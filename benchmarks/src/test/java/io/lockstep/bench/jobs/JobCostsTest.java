package io.lockstep.bench.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class JobCostsTest {
  private final JobCosts costs = new JobCosts(_ -> {});

  @TempDir private Path folder;

  /** The script gets the name of the job as $0, and then {@code --} and the command. */
  private Wrapper wrapper(String script) {
    return new Wrapper("fake", folder, null, job -> List.of("bash", "-c", script, job));
  }

  @Test
  void jobThatIsSkippedOrFailsDoesNotCountAsRun() throws IOException {
    String script = "shift; case $0 in *-1) exit 0 ;; *-2) \"$@\"; exit 69 ;; esac; \"$@\"";

    String some = costs.atOnce(wrapper(script), 5);
    String all = costs.atOnce(wrapper(script), 2);

    assertTrue(some.startsWith("only 3 ran"), some);
    assertTrue(all.startsWith("all have begun after"), all);
    assertEquals(2, costs.failures());
  }

  @Test
  void holderCountsAllItsProcessesButTheCommand() throws IOException {
    String memory = costs.holding(wrapper("shift; (\"$@\"; true); true"), 1).memory();

    assertTrue(memory.matches("[0-9.]+ MiB in 2 processes"), memory);
  }

  @Test
  void wrapperThatFailsGetsNoFigure() {
    Wrapper broken = wrapper("echo no node; exit 69");

    assertThrows(IOException.class, () -> costs.start(broken, 1));
    assertThrows(IOException.class, () -> costs.holding(broken, 1));
  }

  @Test
  void installedSizeCountsALinkedFileOnce() throws IOException {
    Path file = Files.write(folder.resolve("file"), new byte[3 << 19]);
    Files.createSymbolicLink(folder.resolve("link"), file);

    assertEquals("1.5 MiB", costs.installed(wrapper("")));
  }

  @Test
  void timesAreReadBehindANameWithParentheses() {
    String stat = "7 (a) b) S 1 7 7 0 -1 0 10 11 12 13 100 200 400 800 20 0";

    assertEquals(15, ProcessCosts.seconds(stat, 14, 17), 1e-9);
    assertEquals(12, ProcessCosts.seconds(stat, 16, 17), 1e-9);
  }

  @Test
  void runtimeHasTheModulesOfThePackage() throws IOException {
    String modules = Wrapper.javaModules(Path.of(".."));

    assertTrue(modules.matches("java\\.base(,[a-z.]+)+"), modules);
  }
}
