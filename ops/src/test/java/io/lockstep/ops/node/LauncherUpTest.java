package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/** The launcher prepares {@code up}, on Linux and on other systems. */
@Execution(ExecutionMode.CONCURRENT)
class LauncherUpTest {
  @TempDir private Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = new FakeCheckout(directory);
  }

  @ParameterizedTest
  @CsvSource({"'',614m", "2g,2g"})
  void nodesOfUpShareTheMemoryUnlessTheUserSetsAHeap(String given, String heap) throws Exception {
    checkout.build();
    checkout.writeSystemFile("proc/meminfo", "MemTotal: " + (3 << 20) + " kB");
    checkout.fakeProgram("java", FakeCheckout.JAVA + "echo \"heap $LOCKSTEP_HEAP\"\n");

    Run up = checkout.launch(Map.of("LOCKSTEP_HEAP", given), "up");

    assertEquals("heap " + heap, up.last("heap "));
    assertTrue(up.last("-Dlockstep.up.data=").endsWith("checkout/data"), up.output());
    assertFalse(up.output().contains("-Xmx"), "_JAVA_OPTIONS can have a greater -Xms");
  }

  @Test
  void anotherSystemBuildsTheJarIfItIsMissingOrOutdatedAndRunsIt() throws Exception {
    String jar = useAnotherSystem();

    String first = checkout.launch(Map.of(), "kv", "put", "a b", "*").output();
    String second = checkout.launch(Map.of(), "up").output();
    assertTrue(checkout.resolve(jar).toFile().setLastModified(0));
    String third = checkout.launch(Map.of(), "up").output();

    assertTrue(first.startsWith("Building Lockstep (once"), first);
    assertTrue(first.endsWith(jar + "\nkv\nput\na b\n*\n"), first);
    assertFalse(second.contains("Building"), second);
    assertTrue(third.startsWith("Building Lockstep (the sources have changed"), third);
  }

  @Test
  void secondCommandOnAnotherSystemWaitsForTheBuild() throws Exception {
    String jar = useAnotherSystem();
    checkout.fakeProgram(
        "mvn", "#!/bin/sh\nmkdir -p server-jar/target; touch " + jar + "; echo > began; cat go");
    String script =
        """
        cd "$0"; mkfifo began go; mkdir target
        ln -s 99999999 target/portable-build.lock # of a killed build
        bin/lockstep first & cat began
        bin/lockstep second 2>&1 | { read -r line; echo "$line"; echo > go; cat; }
        wait
        """;

    String output =
        checkout
            .start(List.of("sh", "-c", script, checkout.resolve("").toString()), Map.of())
            .output();

    assertEquals(1, output.lines().filter(line -> line.startsWith("Building")).count(), output);
    assertTrue(output.contains("Waiting for the build"), output);
    assertTrue(output.contains("first\n") && output.contains("second\n"), output);
  }

  @ParameterizedTest
  @CsvSource({"1GiB,0,-Xmx1g", "512 MB,0,-Xmx512m", "512,2,such as 512m or 4g"})
  void anotherSystemReadsTheSameHeapSizes(String heap, int status, String line) throws Exception {
    useAnotherSystem();

    Run node = checkout.launch(Map.of("LOCKSTEP_HEAP", heap), "node");

    assertEquals(status, node.status(), node.output());
    assertTrue(node.output().contains(line + "\n"), node.output());
  }

  @Test
  void buildLetsAnotherSystemIgnoreTheOptionForHugePages() throws IOException {
    String options = Files.readString(Path.of("../pom.xml")).replaceAll("</?arg\\w*>|-J|\\s", "");
    String guarded = "-XX:+IgnoreUnrecognizedVMOptions-XX:+UseTransparentHugePages";

    assertFalse(options.replace(guarded, "").contains("HugePages"));
  }

  @ParameterizedTest
  @CsvSource({"up,--help", "help,up", "up,-h"})
  void helpNeedsNoJavaAndNoBuild(String first, String second) throws Exception {
    String file = checkout.resolve("bin/lockstep").toString();

    Run help = checkout.start(List.of(file, first, second), Map.of());

    assertEquals(0, help.status(), help.output());
    assertTrue(help.output().startsWith("Usage: lockstep up "), help.output());
  }

  /** Returns the jar that the fake build creates. */
  private String useAnotherSystem() throws IOException {
    String jar = "server-jar/target/lockstep-server-7.jar";
    Files.writeString(checkout.resolve("pom.xml"), "<revision>7</revision>\n");
    checkout.fakeProgram("uname", "#!/bin/sh\necho Darwin");
    checkout.fakeProgram("mvn", "#!/bin/sh\nmkdir -p server-jar/target; touch " + jar);
    checkout.fakeProgram(
        "java", "#!/bin/sh\n[ \"$3\" != java ] || set -- \"$0\"; printf '%s\\n' \"$@\"");
    return jar;
  }
}
