package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.Commands.Entry;
import io.lockstep.cli.common.BaseCommand;
import io.lockstep.cli.common.CommonOptions;
import io.lockstep.cli.common.PlainArguments;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;

/** Compares the commands that {@link PlainArguments} reads with those of picocli. */
class PlainArgumentsTest {
  private static final List<String> COMMON_OPTIONS =
      List.copyOf(CommandSpec.forAnnotatedObject(new CommonOptions()).optionsMap().keySet());

  private static final List<String> VALUES =
      List.of(
          "a", "b/c", "json", "Table", "5s", "0", "a=b", "=", "", " ", "-", "--", "-1", "-h", "@a",
          "\"a\"", "${HOME}", "a,b", "\u00e4", "\udcff", "a\0", "json ", "true", "--stale");

  static Stream<Entry> receivers() {
    return Commands.TABLE.stream()
        .filter(entry -> entry.type() != null)
        .filter(entry -> PlainArguments.Receiver.class.isAssignableFrom(entry.type()));
  }

  @ParameterizedTest
  @MethodSource("receivers")
  void plainCallGivesTheSameCommandAsPicocli(Entry entry) {
    Random random = new Random(1);
    int compared = 0;
    for (int call = 0; call < 3_000; call++) {
      List<String> arguments = randomArguments(random);
      BaseCommand plain = PlainArguments.read(entry.type(), arguments);
      if (plain != null) {
        assertEquals(values(Parser.read(entry, arguments)), values(plain), arguments::toString);
        compared++;
      }
    }
    assertTrue(compared > 100, "only " + compared + " calls were plain");
  }

  @Test
  void everyCommonOptionIsPlain() {
    Entry status = receivers().filter(entry -> entry.name().equals("status")).findAny().get();
    for (String option : COMMON_OPTIONS) {
      List<String> arguments = List.of(option, option.equals("--timeout") ? "5s" : "json");
      BaseCommand plain = PlainArguments.read(status.type(), arguments);

      assertNotNull(plain, option);
      assertEquals(values(Parser.read(status, arguments)), values(plain), option);
    }
  }

  @Test
  void plainCallLoadsNoClassOfPicocli() throws Exception {
    try (CannedNode node = new CannedNode()) {
      node.replies.addAll(List.of("{'revision':9}", "{'lease':'l'}"));
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      List<String> command = new ArrayList<>(List.of(java, "-verbose:class"));
      command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
      command.addAll(List.of("kv", "put", "a", "b", "--endpoints", node.endpoint()));
      command.add("--timeout=5m");
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);

      assertEquals(0, process.waitFor());
      assertEquals(List.of("b", ""), node.bodies);
      assertTrue(output.contains("--keep-lease"));
      assertTrue(output.contains(" " + PlainArguments.class.getName() + " "));
      assertFalse(output.contains(" picocli."));
    }
  }

  private static List<String> randomArguments(Random random) {
    List<String> arguments = new ArrayList<>();
    for (int parts = 1 + random.nextInt(4); parts > 0; parts--) {
      String option = COMMON_OPTIONS.get(random.nextInt(COMMON_OPTIONS.size()));
      String value = VALUES.get(random.nextInt(VALUES.size()));
      arguments.addAll(
          switch (random.nextInt(8)) {
            case 0, 1 -> List.of(option, value);
            case 2, 3 -> List.of(option + "=" + value);
            case 4 -> List.of(option + value);
            default -> List.of(value);
          });
    }
    return arguments;
  }

  private static List<String> values(BaseCommand command) {
    return CommandSpec.forAnnotatedObject(command).args().stream()
        .map(argument -> argument + " = " + argument.<Object>getValue())
        .toList();
  }
}
