package io.lockstep.kv.snapshot;

import static io.lockstep.kv.TestMachine.delete;
import static io.lockstep.kv.TestMachine.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lockstep.kv.TestMachine;
import io.lockstep.kv.command.Command;
import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limit;
import io.lockstep.kv.command.Request;
import io.lockstep.kv.command.RequestCodec;
import io.lockstep.raft.EntryKind;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import java.io.IOException;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keys and the history in snapshots, which contain times and authors from level 3 on. */
class KeysAndHistoryTest {
  private final TestMachine machine = new TestMachine();
  private long wallMillis;

  private void apply(String user, Command command) {
    long time = wallMillis == 0 ? 0 : wallMillis++;
    machine.entry(EntryKind.COMMAND, RequestCodec.encode(new Request(user, null, command, time)));
  }

  /** The oldest revision replaces a key. Later ones create, replace and delete keys. */
  private Bytes snapshotAt(int level) {
    apply("alice", put("without a time", "1"));
    if (level > Level.FIRST) {
      machine.apply(new Command.RaiseLevel(level));
    }
    wallMillis = level >= Level.THIRD ? 1_800_000_000_000L : 0;
    machine.setLimit(Limit.HISTORY_REVISIONS_MIN, 1);
    apply("alice", put("a", "1"));
    apply("bob", put("b", "1"));
    apply("alice", put("b", "2"));
    machine.apply(new Command.Compact(machine.revision()));
    apply("bob", put("c", "1"));
    apply("bob", put("a", "2"));
    apply("carol", delete("b"));
    return Chunks.of(machine.machine).getFirst();
  }

  /** The position of the item that begins a section. */
  private static int startOf(Bytes snapshot, int id) {
    Bytes head = new ByteWriter(6).i32(2).u8(id).u8(Section.ALL.get(id - 1).format()).toBytes();
    int position = 0;
    while (!snapshot.slice(position, position + head.length()).equals(head)) {
      position += Integer.BYTES + snapshot.asBuffer().getInt(position);
    }
    return position;
  }

  @ParameterizedTest
  @CsvSource({"1, 1982047191", "2, 1776912709"})
  void releasedLevelsKeepTheirBytes(int level, long checksum) {
    CRC32 crc = new CRC32();
    crc.update(snapshotAt(level).asBuffer());
    assertEquals(checksum, crc.getValue());
  }

  @Test
  void timesAndAuthorsAreRestoredAndAFlippedBitIsRefused() throws IOException {
    Bytes valid = snapshotAt(Level.THIRD);
    assertEquals(
        machine.view().stateHash(), KvSnapshot.read(Chunks.source(List.of(valid))).digest());
    for (int bit = 8 * startOf(valid, 5), end = 8 * startOf(valid, 7); bit < end; bit++) {
      byte[] damaged = valid.toArray();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      assertThrows(
          UnreadableSnapshotException.class,
          () -> KvSnapshot.read(Chunks.source(List.of(Bytes.wrap(damaged)))),
          "bit " + bit);
    }
  }
}
