package io.lockstep.kv.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.kv.random.CommandExamples;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An option of level 11 is a flag, and a command with any other flag is refused. */
class CommandFlagsTest {
  private static final Bytes NAME = Bytes.utf8("s");
  private static final IdLayout LAYOUT = new IdLayout(/* epochMillis= */ 7, /* counterBits= */ 12);

  static List<Command> commandsWithAFlag() {
    return List.of(
        new Command.Compact(5, /* grantsRevision= */ 0, /* countersRevision= */ 9),
        new Command.Compact(5, /* grantsRevision= */ 7, /* countersRevision= */ 9),
        new Command.ClaimBackup("daily", 3_600_000, 15_000, /* afterRevocation= */ true),
        new Command.SetSequence(NAME, /* next= */ 5, /* max= */ 9, /* force= */ true),
        new Command.LeaseWorkerId(
            NAME, /* bits= */ 10, 15_000, /* nonce= */ 1, /* wallMillis= */ 2, LAYOUT));
  }

  @ParameterizedTest
  @MethodSource("commandsWithAFlag")
  void commandWithAFlagIsDecodedAndNeedsLevel11(Command command) {
    Request request = new Request("p", null, command);
    Bytes payload = RequestCodec.encode(request);
    assertEquals(request, RequestCodec.decode(payload));
    assertTrue(RequestCodec.isAllowedAt(Level.ELEVENTH, payload));
    assertFalse(RequestCodec.isAllowedAt(Level.TENTH, payload));

    byte[] inOlderFormat = payload.toArray();
    inOlderFormat[0] = (byte) Level.formatMax(Level.TENTH);
    assertThrows(Malformed.class, () -> RequestCodec.decode(Bytes.wrap(inOlderFormat)));
  }

  @ParameterizedTest
  @MethodSource("commandsWithAFlag")
  void unknownFlagBesideAKnownOneIsMalformed(Command command) {
    byte[] bytes = encode(new ByteWriter(0), command).toArray();
    assertEquals(CommandFlags.PREFIX, bytes[0]);
    bytes[1] |= 2;
    assertMalformed(Bytes.wrap(bytes));
  }

  @Test
  void flagsPrecedeTheTagOfTheCommandWithoutOptions() {
    assertEquals("4601730509", hex(new Command.SetSequence(NAME, 5, 9, /* force= */ false)));
    assertEquals("7f014601730509", hex(new Command.SetSequence(NAME, 5, 9, /* force= */ true)));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 2, 1L << 62})
  void everyCommandWithAnUnknownFlagOrAnEmptyPrefixIsMalformed(long flags) {
    TreeMap<String, Command> oneOfEachType = new TreeMap<>();
    CommandExamples.ALL.forEach(one -> oneOfEachType.putIfAbsent(one.getClass().getName(), one));
    for (Command command : oneOfEachType.values()) {
      assertMalformed(encode(new ByteWriter(0).u8(CommandFlags.PREFIX).varint(flags), command));
    }
  }

  @ParameterizedTest
  @MethodSource("commandsWithAFlag")
  void secondPrefixIsMalformed(Command command) {
    assertMalformed(encode(new ByteWriter(0).u8(CommandFlags.PREFIX).varint(1), command));
  }

  private static Bytes encode(ByteWriter out, Command command) {
    CommandCodec.write(out, command);
    return out.toBytes();
  }

  private static String hex(Command command) {
    return HexFormat.of().formatHex(encode(new ByteWriter(0), command).toArray());
  }

  private static void assertMalformed(Bytes bytes) {
    assertThrows(Malformed.class, () -> CommandCodec.read(new ByteReader(bytes)));
  }
}
