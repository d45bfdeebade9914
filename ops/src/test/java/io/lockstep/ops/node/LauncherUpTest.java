package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.FakeCheckout.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  }

  @Test
  void anotherSystemBuildsTheJarIfItIsMissingOrOutdatedAndRunsIt() throws Exception {
    String jar = "server-jar/target/lockstep-server-7.jar";
    Files.writeString(checkout.resolve("pom.xml"), "<revision>7</revision>\n");
    checkout.fakeProgram("uname", "#!/bin/sh\necho Darwin");
    checkout.fakeProgram("mvn", "#!/bin/sh\nmkdir -p server-jar/target; touch " + jar);
    checkout.fakeProgram(
        "java", "#!/bin/sh\n[ \"$3\" != java ] || set -- \"$0\"; printf '%s\\n' \"$@\"");

    String first = checkout.launch(Map.of(), "kv", "put", "a b", "*").output();
    String second = checkout.launch(Map.of(), "up").output();
    assertTrue(checkout.resolve(jar).toFile().setLastModified(0));
    String third = checkout.launch(Map.of(), "up").output();

    assertTrue(first.startsWith("Building Lockstep (once"), first);
    assertTrue(first.endsWith(jar + "\nkv\nput\na b\n*\n"), first);
    assertFalse(second.contains("Building"), second);
    assertTrue(third.startsWith("Building Lockstep (the sources have changed"), third);
  }
}
