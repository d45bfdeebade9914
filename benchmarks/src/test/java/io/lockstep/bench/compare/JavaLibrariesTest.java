package io.lockstep.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaLibrariesTest {
  @TempDir Path home;

  @Test
  void clientOfAnotherCheckoutComesFirstOnTheClassPath() throws IOException {
    Path client = create("clients/java/target/lockstep-client-0.10.0.jar");
    create("clients/java/target/original-lockstep-client-0.10.0.jar");
    create("parsers/target/lockstep-parsers-0.10.0.jar");
    assertEquals(client, firstOnClassPath());
  }

  @Test
  void clientOfAReleaseComesFirstOnTheClassPath() throws IOException {
    Path client = create("lib/cli/lockstep-client-0.10.0.jar");
    create("lib/cli/lockstep-parsers-0.10.0.jar");
    assertEquals(client, firstOnClassPath());
  }

  private Path create(String name) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.createFile(file);
  }

  private Path firstOnClassPath() throws IOException {
    List<String> program = JavaLibraries.program(home, null);
    return Path.of(program.get(program.indexOf("-cp") + 1).split(File.pathSeparator, -1)[0]);
  }
}
