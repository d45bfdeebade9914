package io.lockstep.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import io.lockstep.junit.LockstepExtension;
import io.lockstep.junit.LockstepNode;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the client's reference page as one Java 17 program. */
@ExtendWith(LockstepExtension.class)
class ReferenceExamplesIT {
  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final String PROGRAM =
      """
      import io.lockstep.client.*;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;

      public class Examples {
        public static void main(String[] args) throws Exception {
          try (Lockstep ls = Lockstep.connect()) {
            EXAMPLES
          }
        }
      }
      """;

  @Test
  void examplesRunWithOnlyTheClientAndJackson(LockstepNode node, @TempDir Path folder)
      throws Exception {
    Path page = Path.of(System.getProperty("lockstep.home"), "docs/reference/java-client.md");
    String examples =
        EXAMPLE
            .matcher(Files.readString(page))
            .results()
            .map(example -> "{\n" + example.group(1) + "}\n")
            .collect(Collectors.joining());
    Path source =
        Files.writeString(folder.resolve("Examples.java"), PROGRAM.replace("EXAMPLES", examples));
    Path output = folder.resolve("output");
    Path errors = folder.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                locationOf(Lockstep.class) + File.pathSeparator + locationOf(JsonFactory.class),
                "--source",
                "17",
                source.toString())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("LOCKSTEP_"));
    builder.environment().put("LOCKSTEP_ENDPOINTS", node.endpoint());

    Process program = builder.start();
    try {
      assertTrue(program.waitFor(3, TimeUnit.MINUTES), "the program ends");
    } finally {
      program.destroyForcibly();
    }

    assertEquals(0, program.exitValue(), Files.readString(errors));
    assertLinesMatch(
        List.of(
            "sending the mail of .+",
            "PUT flags/search",
            "off",
            "worker 0",
            "leader (?!unknown).+"),
        Files.readAllLines(output));
  }

  private static Path locationOf(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }
}
