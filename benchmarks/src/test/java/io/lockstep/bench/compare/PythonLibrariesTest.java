package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PythonLibrariesTest {
  private final List<String> output = new ArrayList<>();
  @TempDir Path folder;

  private PythonLibraries find(Path program) {
    return PythonLibraries.find(List.of(program.toString()), folder, folder, output::add);
  }

  @Test
  void missingKazooIsLeftOutWithAMessage() throws IOException {
    Path python = folder.resolve("python");
    Files.writeString(python, "#!/bin/sh\ncase $2 in *kazoo*) exit 1 ;; esac\necho 3.10.0\n");
    assertTrue(python.toFile().setExecutable(true));

    find(python);

    assertTrue(output.getLast().startsWith("kazoo is left out"), output::toString);
  }

  @Test
  void missingPythonLeavesOutTheRowsWithAMessage() {
    assertSame(PythonLibraries.NONE, find(folder.resolve("missing")));
    assertTrue(output.getLast().startsWith("The Python rows are left out"), output::toString);
  }
}
