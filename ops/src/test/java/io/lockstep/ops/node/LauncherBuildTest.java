package io.lockstep.ops.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.ops.node.FakeCheckout.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The launcher builds a checkout when the program is missing or out of date. */
@Execution(ExecutionMode.CONCURRENT)
class LauncherBuildTest {
  @TempDir private Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void createCheckout() throws IOException {
    checkout = new FakeCheckout(directory);
  }

  @Test
  void sourcesThatAreNewerThanTheBuildAreNamedAndBuilt() throws Exception {
    checkout.build();
    Path source = Files.createDirectories(checkout.resolve("ops/src/main")).resolve("New.java");
    Files.createFile(source);
    Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(1)));
    checkout.fakeProgram(
        "mvn", "#!/bin/bash\ntouch -d '1 minute' ops/target/lockstep/lib/ops-2.jar\n");
    String warning = "the sources are newer than the program";
    Run old = checkout.launch(Map.of(), "node");
    assertTrue(old.output().contains(warning), old.output());
    assertTrue(old.output().contains("ops-1.jar"), old.output());
    Run prepare = checkout.launch(Map.of(), "prepare");
    assertEquals(0, prepare.status(), prepare.output());
    Run built = checkout.launch(Map.of(), "node");
    assertFalse(built.output().contains(warning), built.output());
    assertTrue(built.output().contains("ops-2.jar"), built.output());
    assertFalse(built.output().contains("ops-1.jar"), built.output());
  }

  @Test
  void commandsThatStartAtOnceBuildOnce() throws Exception {
    String build =
        """
        #!/bin/bash
        echo build >> builds
        sleep 0.5
        mkdir -p ops/target/lockstep/lib
        touch ops/target/lockstep/lib/ops-1.jar
        """;
    checkout.fakeProgram("mvn", build);
    try (ExecutorService commands = Executors.newFixedThreadPool(3)) {
      for (Future<Run> command :
          commands.invokeAll(
              Collections.<Callable<Run>>nCopies(3, () -> checkout.launch(Map.of(), "version")))) {
        assertEquals(0, command.get().status(), command.get().output());
      }
    }
    assertEquals(List.of("build"), Files.readAllLines(checkout.resolve("builds")));
  }
}
