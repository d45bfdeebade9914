package io.lockstep.style;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.lockstep.style.SourceStyle.Kind;
import io.lockstep.style.SourceStyle.Violation;
import io.lockstep.style.SyntaxRules.Source;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@link CommandRules} reports each way to a silent default, and nothing else. */
class CommandRulesTest {
  private static final String IMPORTS =
      """
      import io.lockstep.kv.command.Command;
      import io.lockstep.kv.command.Command.Put;
      import static io.lockstep.kv.command.Command.Add;
      """;

  private static final String CHAIN =
      "boolean f(Command c) { return c instanceof Command.Txn || c instanceof Command.Undo; }";

  /** The lines with violations. The members of the class are in line 4. */
  private static List<Long> linesOf(String members, Kind kind) {
    return linesOfSource(IMPORTS + "class A { " + members + "\n}", kind);
  }

  private static List<Long> linesOfSource(String source, Kind kind) {
    return SyntaxRules.violations(List.of(new Source("A.java", source, kind))).stream()
        .map(Violation::line)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        CHAIN,
        "boolean f() { return c instanceof Put p; } boolean g() { return c instanceof Add a; }",
        "boolean b = c instanceof Put || c instanceof io.lockstep.kv.command.Command.Compact(_);",
        "boolean b = r instanceof Request(_, Put _) || r instanceof Request(_, Add _);",
        "boolean b = c instanceof Command.OfShards;",
        "boolean b = Put.class.isInstance(c);",
        "Object costs = Map.of(Command.Txn.class, 1);",
        "int i = switch (c) { case Put _ -> 1; case Command other -> 2; };",
        "void f() { switch (c) { case Command.Txn _ -> g(); case Command _ -> {} } }",
        "int i = switch (c) { case Put _ -> 1; case Object _ -> 2; };",
        "int i = switch (c) { case Put _ -> 1; case Guarded _ -> 2; };",
        "int i = switch (c) { case Put _ -> 1; default -> 2; };",
        "int i = switch (c) { case Put _, Command.OfIds _ -> 1; };",
        "int i = switch (c) { case Put _ -> 1; case Command.OfShards s -> g(s.group()); };",
        "int f(Command.OfShards s) { return s instanceof Command.JoinGroup ? 1 : 2; }"
      })
  void silentDefaultIsReported(String members) {
    assertEquals(List.of(4L), linesOf(members, Kind.MAIN));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "boolean b = c instanceof Command.RaiseLevel;",
        "boolean b = r instanceof Request(_, Command c) && c instanceof Put p && p instanceof B;",
        "boolean b = o instanceof Operation.Put || o instanceof Operation.Add;",
        "int i = switch (c) { case Put _, Add _ -> 1; case Command.OfIds ids -> g(1, ids); };",
        "int f(Command.OfIds c) { return switch (c) { case Command.TakeIds _ -> 1; }; }",
        "int i = switch (r) { case Result.Done _ -> 1; case Failure _ -> 2; };"
      })
  void exhaustiveSwitchesAndOtherTypesPass(String members) {
    assertEquals(List.of(), linesOf(members, Kind.MAIN));
  }

  @Test
  void ruleCoversTheStateMachineButNoTestAndNoOtherTypeOfThatName() {
    assertEquals(List.of(4L), linesOf(CHAIN, Kind.DETERMINISTIC));
    assertEquals(List.of(), linesOf(CHAIN, Kind.TEST));
    String source = "class A { " + CHAIN + " }";
    assertEquals(List.of(1L), linesOfSource("package io.lockstep.kv.command;" + source, Kind.MAIN));
    assertEquals(List.of(), linesOfSource("import picocli.Command;" + source, Kind.MAIN));
  }

  @Test
  void namesThatHideCommandsFromTheRuleAreReported() {
    assertEquals(List.of(1L), linesOfSource("import io.lockstep.kv.command.Command.*;", Kind.MAIN));
    String family = "package io.lockstep.kv.command; interface Command {\n interface Nodes {} }";
    assertEquals(List.of(2L), linesOfSource(family, Kind.MAIN));
  }
}
