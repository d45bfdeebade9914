package io.lockstep.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.command.Level;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that only the state machine names a level below {@link Level#OLDEST_SERVED}. The test
 * reads sources, because the compiler inlines the constants.
 */
class UnservedLevelsTest {
  private static final Path MODULE = Path.of("").toAbsolutePath();

  @Test
  void mainCodeOfOtherModulesNamesNoUnservedLevel() throws Exception {
    Pattern unserved = levelsBelow(Level.OLDEST_SERVED);
    List<Path> sources = mainSourcesOfOtherModules();
    List<String> uses = new ArrayList<>();
    for (Path source : sources) {
      unserved
          .matcher(Files.readString(source))
          .results()
          .forEach(use -> uses.add(MODULE.getParent().relativize(source) + ": " + use.group()));
    }

    assertTrue(sources.stream().anyMatch(source -> source.endsWith("Coordinator.java")));
    assertEquals(List.of(), uses, "no client is served at these levels: delete their branches");
  }

  @Test
  void patternFollowsTheFloor() throws Exception {
    Pattern unserved = levelsBelow(Level.THIRD);

    assertTrue(unserved.matcher("view.level() >= Level.SECOND").find());
    assertTrue(unserved.matcher("{@link Level#FIRST}").find());
    assertFalse(unserved.matcher("view.level() >= Level.THIRD").find());
  }

  private static Pattern levelsBelow(int floor) throws IllegalAccessException {
    List<String> names = new ArrayList<>();
    for (Field constant : Level.class.getFields()) {
      if (constant.get(null) instanceof Integer level && level < floor) {
        names.add(constant.getName());
      }
    }
    return Pattern.compile("\\bLevel[.#](" + String.join("|", names) + ")\\b");
  }

  private static List<Path> mainSourcesOfOtherModules() throws IOException {
    Path top = MODULE.getParent();
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> server = Files.list(top);
        Stream<Path> clients = Files.list(top.resolve("clients"))) {
      for (Path module : Stream.concat(server, clients).sorted().toList()) {
        Path main = module.resolve("src/main/java");
        if (!module.equals(MODULE) && Files.isDirectory(main)) {
          try (Stream<Path> files = Files.walk(main)) {
            files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
          }
        }
      }
    }
    return sources;
  }
}
