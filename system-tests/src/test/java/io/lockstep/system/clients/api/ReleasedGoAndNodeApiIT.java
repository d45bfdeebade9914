package io.lockstep.system.clients.api;

import static io.lockstep.system.clients.api.ReleasedApiTest.assertKeepsReleasedLines;

import io.lockstep.system.clients.gonode.Go;
import io.lockstep.system.clients.gonode.NodeJs;
import io.lockstep.system.harness.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As {@link ReleasedApiTest}, for the clients whose compilers {@code mvn verify} does not need. */
class ReleasedGoAndNodeApiIT {
  @TempDir private Path folder;

  @Test
  void goClientKeepsItsReleasedNames() throws Exception {
    String output = Go.NEWEST.run(folder, "go -C \"$TOP/clients/go\" run ./internal/listapi");
    assertKeepsReleasedLines("go-client", new TreeSet<>(output.lines().toList()));
  }

  @Test
  void nodeClientKeepsItsReleasedNames() throws Exception {
    List<String> command = NodeJs.command(NodeJs.CLIENT + "/target/test/list-api.js");
    try (Program program = new Program(folder, Path.of("/usr/bin/env"), command)) {
      assertKeepsReleasedLines("node-client", new TreeSet<>(program.ok().lines().toList()));
    }
  }
}
