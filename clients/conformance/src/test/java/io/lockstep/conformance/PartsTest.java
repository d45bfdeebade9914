package io.lockstep.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class PartsTest {
  private static final Parts NONE = new Parts(Set.of());

  @Test
  void driverWithoutPartsGetsEachScenarioOfACoreRule() throws IOException {
    for (Scenario scenario : Scenario.readAll(Path.of("scenarios"), "")) {
      boolean otherKind = scenario.name().matches(".*\\.(semaphore|election|once)");
      boolean optional = otherKind || scenario.content().requires.startsWith("Part ");
      assertEquals(optional, !NONE.missingFor(scenario).isEmpty(), scenario.name());
    }
  }

  @Test
  void eachDeclaredPartBringsAllItsScenarios() throws IOException {
    for (Scenario scenario : Scenario.readAll(Path.of("scenarios"), "")) {
      for (String part : NONE.missingFor(scenario)) {
        boolean isTopic = scenario.content().requires.startsWith("Part " + part + ":");
        assertTrue(isTopic || scenario.name().endsWith("." + part), scenario.name());
      }
    }
  }

  @Test
  void programsUseOnlyDeclaredParts() {
    Pattern optional =
        Pattern.compile("\"kind\":\"(?!lock\"|counter)|\"do\":\"(resources|exit)|taken (?!lock)");
    for (long seed : RandomProgram.EVERYDAY_SEEDS) {
      assertFalse(optional.matcher(NONE.program(seed).toString()).find());
      assertEquals(RandomProgram.of(seed), Parts.ALL.program(seed));
    }
  }

  @Test
  void driverWithoutAListCanOmitOnlyShards() throws IOException {
    Set<String> declared = read("{}").declared();
    assertEquals(
        List.of("move", "shards"),
        Parts.ALL.declared().stream().sorted().filter(p -> !declared.contains(p)).toList());
    assertEquals(Parts.ALL, read("{\"shards\":true,\"move\":true}"));
  }

  @Test
  void misspelledPartIsRefused() {
    assertThrows(IOException.class, () -> read("{\"parts\":[\"watches\"]}"));
  }

  @Test
  void pageNamesEachPart() throws IOException {
    String section =
        Files.readString(Path.of("README.md")).split("## (Optional parts|Drivers)", -1)[1];
    Parts.ALL.declared().forEach(part -> assertTrue(section.contains("`" + part + "`"), part));
  }

  private static Parts read(String ping) throws IOException {
    return Parts.of(new ObjectMapper().readTree(ping));
  }
}
