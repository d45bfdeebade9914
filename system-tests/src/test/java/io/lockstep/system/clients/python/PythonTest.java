package io.lockstep.system.clients.python;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

/** Checks the selection of the interpreter. */
class PythonTest {
  @Test
  void selectionTakesOnlyItsOwnVersion(@TempDir Path folder) throws IOException {
    Path python = folder.resolve("python3");
    Files.writeString(python, "#!/bin/sh\ncase $2 in *'(3,10)') exit 0 ;; esac\nexit 1\n");
    assertTrue(python.toFile().setExecutable(true));

    assertEquals(Optional.of(python), Python.select("", folder.toString()));
    assertEquals(Optional.of(python), Python.select("oldest", folder.toString()));
    assertEquals(Optional.empty(), Python.select("newest", folder.toString()));
    assertEquals(Optional.empty(), Python.select("latest", folder.toString()));
  }

  @Test
  void missingInterpreterFailsATestOnlyIfTheRunHasSelectedIt() {
    assertThrows(AssertionError.class, () -> Python.missing("newest"));
    assertThrows(TestAbortedException.class, () -> Python.missing(""));
  }
}
