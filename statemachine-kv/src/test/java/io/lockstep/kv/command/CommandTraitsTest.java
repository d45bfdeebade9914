package io.lockstep.kv.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.random.AccessGenerator;
import io.lockstep.kv.random.CommandGenerator;
import io.lockstep.kv.random.MemberGenerator;
import io.lockstep.kv.random.Profile;
import io.lockstep.raft.bytes.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The format of each command fits its level. */
class CommandTraitsTest {
  private static final List<Command> COMMANDS = commands();

  private static List<Command> commands() {
    List<Command> commands = new ArrayList<>();
    CommandGenerator generator =
        new CommandGenerator(1, Profile.EVERYTHING.withShards()).withAllGuards().withUndo();
    for (int i = 0; i < 40_000; i++) {
      commands.add(generator.next().command());
    }
    MemberGenerator members = new MemberGenerator(new SplittableRandom(1));
    for (int i = 0; i < 20; i++) {
      commands.add(members.announcement());
    }
    AccessGenerator access = new AccessGenerator(new SplittableRandom(1));
    access.addShards();
    for (int i = 0; i < 100; i++) {
      commands.add(access.next().command());
    }
    commands.add(new Command.ChangeAccess(0, new AccessChange.SetMode(AuthMode.OFF)));
    commands.add(new Command.FinishOnce(Bytes.utf8("job"), 1));
    commands.add(new Command.SetQuota(Quota.none(QuotaSubject.user("ann"))));
    commands.add(new Command.Undo(7, 10_000));
    commands.add(new Command.RaiseLevel(Level.NEWEST));
    commands.add(new Command.RaiseRevision(Command.RaiseRevision.MAX));
    return commands;
  }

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
        "add these commands to CommandGenerator or to the examples");
  }

  @Test
  void releasedLevelsKeepTheirFormats() {
    assertEquals(11, Level.formatMax(Level.FIRST));
    assertEquals(12, Level.formatMax(Level.SECOND));
    assertEquals(13, Level.formatMax(Level.THIRD));
    assertEquals(14, Level.formatMax(Level.FOURTH));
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
