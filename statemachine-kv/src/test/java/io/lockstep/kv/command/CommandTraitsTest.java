package io.lockstep.kv.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.apply.Needs;
import io.lockstep.kv.random.CommandExamples;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The row of each command fits its level, its fields and its permissions. */
class CommandTraitsTest {
  private static final List<Command> COMMANDS = CommandExamples.ALL;

  private static Stream<Class<?>> recordsOf(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(CommandTraitsTest::recordsOf)
        : Stream.of(type);
  }

  @Test
  void examplesIncludeEveryCommand() {
    assertEquals(
        List.of(),
        recordsOf(Command.class).filter(c -> COMMANDS.stream().noneMatch(c::isInstance)).toList(),
        "add these commands to CommandGenerator or to CommandExamples");
  }

  @Test
  void commandWithGuardsOrAConditionImplementsTheirInterface() {
    recordsOf(Command.class)
        .forEach(type -> {
          assertEquals(
              has(type, LockGuard.class), Guarded.class.isAssignableFrom(type), type::getName);
          assertEquals(
              has(type, KeyCondition.class),
              Conditional.class.isAssignableFrom(type),
              type::getName);
        });
  }

  /** Whether a record has a component of this type, or a list of it. */
  private static boolean has(Class<?> record, Class<?> type) {
    return Arrays.stream(record.getRecordComponents())
        .anyMatch(component -> component.getGenericType().getTypeName().contains(type.getName()));
  }

  @Test
  void commandIsEnforcedInEveryModeExactlyIfItNeedsAPermissionOnUsers() {
    for (Command command : COMMANDS) {
      List<Need> needs = new ArrayList<>();
      Needs.of(command, needs::add);
      assertEquals(
          needs.stream()
              .anyMatch(need -> need instanceof Need.OnRange on && on.on() == ObjectKind.USER),
          CommandTraits.of(command).isAlwaysEnforced(),
          command::toString);
    }
  }

  @Test
  void releasedLevelsKeepTheirFormats() {
    assertEquals(11, Level.formatMax(Level.FIRST));
    assertEquals(12, Level.formatMax(Level.SECOND));
    assertEquals(13, Level.formatMax(Level.THIRD));
    assertEquals(14, Level.formatMax(Level.FOURTH));
    assertEquals(15, Level.formatMax(Level.FIFTH));
    assertEquals(16, Level.formatMax(Level.SIXTH));
    assertEquals(17, Level.formatMax(Level.SEVENTH));
    assertEquals(18, Level.formatMax(Level.EIGHTH));
    assertEquals(19, Level.formatMax(Level.NINTH));
    assertEquals(20, Level.formatMax(Level.TENTH));
  }

  @Test
  void noFormatIsNewerThanItsLevelAllows() {
    for (Command command : COMMANDS) {
      CommandTraits traits = CommandTraits.of(command);
      assertTrue(
          traits.format() <= Level.formatMax(traits.level())
              || command instanceof Command.RaiseLevel,
          () -> traits + " of " + command);
    }
  }

  /** The leader does not decode most requests, so it must get the level from the format. */
  @Test
  void encodedRequestIsAllowedExactlyFromTheLevelOfItsCommand() {
    for (Command command : COMMANDS) {
      for (long wallMillis : new long[] {0, 1_000_000}) {
        Bytes payload = RequestCodec.encode(new Request("me", null, command, wallMillis));
        for (int level = Level.FIRST; level <= Level.NEWEST; level++) {
          assertEquals(
              level >= CommandTraits.of(command).level(),
              RequestCodec.isAllowedAt(level, payload),
              command::toString);
        }
      }
    }
  }
}
