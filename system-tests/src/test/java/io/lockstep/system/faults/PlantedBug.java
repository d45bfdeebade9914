package io.lockstep.system.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.system.harness.TestNodeProcess;
import io.lockstep.system.upgrade.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/** A wrong text in place of the right one in a source file of the server. */
record PlantedBug(Path source, String right, String wrong) {
  /** Compiles the changed file into the folder, and lets the node start with these classes. */
  void plantIn(TestNodeProcess node, Path folder) throws IOException {
    String text = Files.readString(source);
    assertTrue(text.contains(right), "adapt this test to " + source);
    Path changed =
        Files.writeString(folder.resolve(source.getFileName()), text.replace(right, wrong));
    String classPath = System.getProperty("java.class.path");
    String[] options = {
      "-proc:none", "-cp", classPath, "-d", folder.toString(), changed.toString()
    };
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
    node.release(
        arguments -> Release.serverCommand(folder + ":../ops/target/lockstep/lib/*", arguments));
  }
}
