package io.lockstep.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.frontend.fixture.RawHttpClient;
import io.lockstep.frontend.fixture.RawHttpClient.Response;
import io.lockstep.http.fixture.LoneNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests how a node serves the console. These tests need no browser. */
class ConsoleFilesTest {
  @RegisterExtension static final LoneNode LONE = LoneNode.standard();

  private final RawHttpClient http = LONE.http();

  @Test
  void clientThatIsNoBrowserGetsText() throws IOException {
    assertTrue(http.get("/").text().startsWith("This is a node of Lockstep"));
    assertTrue(http.get("/", "Accept: text/*").text().startsWith("This is a node of Lockstep"));
    Response page = http.get("/", "Accept: text/html,application/xml;q=0.9,*/*;q=0.8");
    assertEquals("text/html; charset=utf-8", page.header("content-type"));
    assertEquals("Accept", page.header("vary"));
    assertTrue(
        String.valueOf(page.header("content-security-policy")).startsWith("default-src 'none'"));
    assertEquals(406, http.get("/", "Accept: image/png").status());
  }

  @Test
  void nodeServesEachScriptStyleAndImageOfTheConsole() throws IOException {
    Path directory = Path.of("src/main/resources/io/lockstep/http/docs/console");
    List<String> names;
    try (Stream<Path> files = Files.walk(directory)) {
      names =
          files
              .map(file -> directory.relativize(file).toString())
              .filter(name -> name.matches(".*\\.(js|css|svg)"))
              .sorted()
              .toList();
    }
    assertEquals(names, ConsoleFiles.NAMES.stream().sorted().toList());
    for (String name : names) {
      assertEquals(200, http.get("/docs/console/" + name).status(), name);
    }
  }
}
