package io.lockstep.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.raft.EntryId;
import io.lockstep.raft.Invariant;
import io.lockstep.raft.Membership;
import io.lockstep.raft.NodeId;
import io.lockstep.raft.SnapshotMeta;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.AbandonedSnapshotException;
import io.lockstep.raft.spi.ChunkSink;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.spi.SnapshotSink;
import io.lockstep.raft.spi.SnapshotSource;
import io.lockstep.raft.spi.StateSnapshot;
import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.spi.UnreadableSnapshotException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshots in a real directory. The simulator tests crashes. */
class SnapshotFilesTest {
  private static final Membership MEMBERS =
      new Membership(List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3")));
  private static final List<Bytes> SMALL =
      List.of(Bytes.utf8("first"), Bytes.utf8("second"), Bytes.utf8("third"));

  @TempDir private Path directory;
  private final FailingDisk disk = new FailingDisk();

  private static SnapshotMeta meta(long index) {
    return new SnapshotMeta(new EntryId(7, index), 1_000 + index, MEMBERS);
  }

  private static StateSnapshot state(List<Bytes> chunks) {
    return sink -> {
      for (Bytes chunk : chunks) {
        sink.put(chunk);
      }
    };
  }

  private static List<Bytes> large(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Bytes> chunks = new ArrayList<>();
    for (int length : new int[] {1, ChunkSink.CHUNK_BYTES_MAX, 70_000, 513}) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      chunks.add(Bytes.wrap(bytes));
    }
    return chunks;
  }

  private final List<String> damages = new ArrayList<>();

  private SnapshotFiles open() throws IOException {
    damages.clear();
    return SnapshotFiles.open(new LocalSnapshotDirectory(directory, disk), damages::add);
  }

  private static List<Bytes> read(SnapshotFiles files) throws IOException {
    try (SnapshotSource source = files.open()) {
      assertEquals(files.newest(), source.meta());
      List<Bytes> chunks = new ArrayList<>();
      for (Bytes chunk = source.next(); chunk != null; chunk = source.next()) {
        chunks.add(chunk);
      }
      assertNull(source.next(), "the end stays the end");
      return chunks;
    }
  }

  private List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static String name(long index) {
    return String.format("%019d-%019d.snapshot", index, 7);
  }

  @Test
  void onlyTheNewestSnapshotIsKept() throws IOException {
    SnapshotFiles files = open();
    assertNull(files.newest());
    files.save(meta(10), state(large(1)));
    files.save(meta(200), state(large(2)));
    assertEquals(large(2), read(files));
    assertEquals(List.of(name(200)), names());
    SnapshotFiles again = open();
    assertEquals(meta(200), again.newest());
    assertEquals(large(2), read(again));
  }

  @Test
  void aReceivedSnapshotIsUsedOnlyWhenInstalled() throws IOException {
    SnapshotFiles files = open();
    files.save(meta(10), state(SMALL));
    SnapshotSink sink = files.receive(meta(30));
    for (Bytes chunk : large(3)) {
      sink.put(chunk);
    }
    assertEquals(meta(10), files.newest());
    sink.finish();
    assertEquals(meta(10), files.newest());
    files.install(meta(30));
    assertEquals(meta(30), files.newest());
    assertEquals(large(3), read(files));
    assertEquals(List.of(name(30)), names());
    assertEquals(meta(30), open().newest());
  }

  @Test
  void receivingAnotherSnapshotKeepsAFinishedOne() throws IOException {
    SnapshotFiles files = open();
    SnapshotSink first = files.receive(meta(30));
    first.put(SMALL.getFirst());
    first.finish();
    SnapshotSink second = files.receive(meta(40));
    second.put(SMALL.getLast());
    files.install(meta(30));
    assertEquals(List.of(SMALL.getFirst()), read(files));
    second.finish();
    files.install(meta(40));
    assertEquals(List.of(SMALL.getLast()), read(files));
    assertEquals(List.of(name(40)), names());
  }

  @Test
  void savingASnapshotOlderThanTheInstalledOneChangesNothing() throws IOException {
    SnapshotFiles files = open();
    SnapshotSink sink = files.receive(meta(30));
    sink.put(SMALL.getFirst());
    sink.finish();
    files.install(meta(30));
    files.save(meta(20), state(SMALL));
    assertEquals(meta(30), files.newest());
    assertEquals(List.of(SMALL.getFirst()), read(files));
    assertEquals(List.of(name(30)), names());
    assertThrows(Invariant.Broken.class, () -> files.install(meta(29)));
  }

  @Test
  void aSnapshotStaysReadableWhenANewerOneReplacesIt() throws IOException {
    SnapshotFiles files = open();
    files.save(meta(10), state(large(1)));
    try (SnapshotSource source = files.open()) {
      List<Bytes> chunks = new ArrayList<>(List.of(source.next()));
      files.save(meta(20), state(SMALL));
      for (Bytes chunk = source.next(); chunk != null; chunk = source.next()) {
        chunks.add(chunk);
      }
      assertEquals(large(1), chunks);
    }
  }

  @Test
  void abortedAndUnfinishedSnapshotsAreDeleted() throws IOException {
    SnapshotFiles files = open();
    SnapshotSink given = files.receive(meta(30));
    given.put(SMALL.getFirst());
    given.abort();
    given.abort();
    assertEquals(List.of(), names());
    files.receive(meta(30)).put(SMALL.getFirst());
    SnapshotSink finished = open().receive(meta(40));
    finished.put(SMALL.getFirst());
    finished.finish();
    assertEquals(1, names().size());
    assertNull(open().newest(), "a snapshot that was not installed is ignored");
    assertEquals(List.of(), names());
  }

  @Test
  void everyFlippedBitIsFound() throws IOException {
    open().save(meta(10), state(SMALL));
    Path file = directory.resolve(name(10));
    byte[] good = Files.readAllBytes(file);
    for (int bit = 0; bit < 8 * good.length; bit++) {
      byte[] bad = good.clone();
      bad[bit / 8] ^= (byte) (1 << bit % 8);
      demandDamaged(file, bad, "bit " + bit);
    }
    for (int length = 0; length < good.length; length++) {
      demandDamaged(file, Arrays.copyOf(good, length), "length " + length);
    }
    demandDamaged(file, Arrays.copyOf(good, good.length + 1), "one more byte");
    Files.write(file, good);
    assertEquals(SMALL, read(open()));
  }

  private void demandDamaged(Path file, byte[] bytes, String how) throws IOException {
    Files.write(file, bytes);
    assertNull(open().newest(), how);
    assertEquals(1, damages.size(), how);
    String message = damages.getFirst();
    assertTrue(message.contains(file.toString()) && message.contains("is damaged"), message);
    assertFalse(message.contains("\n"), message);
    assertTrue(Files.exists(file), "the file stays for inspection");
  }

  @Test
  void swappedChunksAreFound() throws IOException {
    open().save(meta(10), state(List.of(Bytes.utf8("aaaa"), Bytes.utf8("bbbb"))));
    Path file = directory.resolve(name(10));
    byte[] bytes = Files.readAllBytes(file);
    int end = bytes.length - SnapshotFormat.TRAILER_BYTES;
    byte[] swapped = bytes.clone();
    System.arraycopy(bytes, end - 12, swapped, end - 24, 12);
    System.arraycopy(bytes, end - 24, swapped, end - 12, 12);
    demandDamaged(file, swapped, "two chunks changed places");
  }

  /** The trailer is that of another snapshot with as many chunks and bytes. */
  @Test
  void digestIsComputedForABackupButNotAgainAtAStart() throws IOException {
    Path file = directory.resolve(name(10));
    open().save(meta(10), state(SMALL.reversed()));
    byte[] other = Files.readAllBytes(file);
    open().save(meta(10), state(SMALL));
    byte[] bytes = Files.readAllBytes(file);
    int trailer = bytes.length - SnapshotFormat.TRAILER_BYTES;
    System.arraycopy(other, trailer, bytes, trailer, SnapshotFormat.TRAILER_BYTES);
    Files.write(file, bytes);

    assertEquals(SMALL, read(open()));
    try (SnapshotSource backup =
        SnapshotFiles.read(new LocalSnapshotDirectory(directory, disk), name(10))) {
      for (Bytes chunk : SMALL) {
        assertEquals(chunk, backup.next());
      }
      assertThrows(UnreadableSnapshotException.class, backup::next);
    }
  }

  @Test
  void aSnapshotWithAnotherNameIsFound() throws IOException {
    open().save(meta(10), state(SMALL));
    Files.move(directory.resolve(name(10)), directory.resolve(name(11)));
    assertNull(open().newest());
    assertTrue(
        damages.getFirst().contains("does not have the index and term of its name"),
        damages::toString);
  }

  /** The membership is still read from the header of the damaged snapshot. */
  @Test
  void anOlderIntactSnapshotReplacesADamagedOne() throws IOException {
    SnapshotFiles files = open();
    files.save(meta(10), state(SMALL));
    byte[] older = Files.readAllBytes(directory.resolve(name(10)));
    files.save(meta(20), state(large(1)));
    Files.write(directory.resolve(name(10)), older);
    Path newer = directory.resolve(name(20));
    byte[] bytes = Files.readAllBytes(newer);
    bytes[bytes.length / 2]++;
    Files.write(newer, bytes);
    files = open();
    assertEquals(meta(10), files.newest());
    assertEquals(meta(20), files.newestHeader());
    assertEquals(SMALL, read(files));
    files.save(meta(20), state(large(2)));
    assertEquals(large(2), read(files));
    assertEquals(List.of(name(20)), names());
    assertEquals(meta(20), open().newest());
    assertEquals(List.of(), damages);
  }

  @Test
  void aLaterSnapshotFormatIsRefused() throws IOException {
    open().save(meta(10), state(SMALL));
    Path file = directory.resolve(name(10));
    byte[] bytes = Files.readAllBytes(file);
    bytes[7]++;
    int end = SnapshotFormat.header(meta(10)).length - Integer.BYTES;
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, end);
    byte[] sum = new ByteWriter(4).i32((int) crc.getValue()).toArray();
    System.arraycopy(sum, 0, bytes, end, sum.length);
    Files.write(file, bytes);
    UnreadableSnapshotException e = assertThrows(UnreadableSnapshotException.class, this::open);
    assertEquals(Reason.NEWER, e.reason());
    String expected = file + " has format 2, but this program reads formats up to 1";
    assertTrue(e.getMessage().contains(expected), e.getMessage());
  }

  @Test
  void onAFullDiskTheOldSnapshotIsKept() throws IOException {
    SnapshotFiles files = open();
    files.save(meta(10), state(SMALL));
    disk.writeError = "No space left on device";
    assertThrows(NoSpaceException.class, () -> files.save(meta(20), state(large(1))));
    assertThrows(NoSpaceException.class, () -> files.receive(meta(20)));
    disk.writeError = null;
    SnapshotSink sink = files.receive(meta(20));
    disk.writeError = "No space left on device";
    assertThrows(NoSpaceException.class, () -> sink.put(SMALL.getFirst()));
    sink.abort();
    disk.writeError = null;
    disk.forceError = "No space left on device";
    assertThrows(NoSpaceException.class, () -> files.save(meta(20), state(large(1))));
    disk.forceError = null;
    assertEquals(List.of(name(10)), names());
    assertEquals(SMALL, read(files));
    files.save(meta(20), state(large(1)));
    assertEquals(large(1), read(files));
  }

  @Test
  void anAbandonedSnapshotLeavesNoFile() throws IOException {
    SnapshotFiles files = open();
    files.save(meta(10), state(SMALL));
    assertThrows(
        AbandonedSnapshotException.class,
        () ->
            files.save(
                meta(20),
                sink -> {
                  sink.put(SMALL.getFirst());
                  throw new AbandonedSnapshotException();
                }));
    assertEquals(List.of(name(10)), names());
  }

  private static List<Bytes> mebibytes(int count) {
    return Collections.nCopies(count * 16, Bytes.wrap(new byte[64 << 10]));
  }

  @Test
  void noForceComesBeforeTheStateIsEncodedAndThenOneForEachMebibyte() throws IOException {
    SnapshotFiles files = open();
    AtomicInteger forces = new AtomicInteger();
    disk.onForce = forces::incrementAndGet;
    files.save(
        meta(10),
        sink -> {
          state(mebibytes(5)).writeTo(sink);
          assertEquals(0, forces.get());
        });
    assertEquals(5 + 2, forces.get(), "the steps, the whole file, and its name");
    assertEquals(mebibytes(5), read(files));
  }

  @Test
  void receivedSnapshotIsForcedWhileItArrives() throws IOException {
    SnapshotSink sink = open().receive(meta(10));
    AtomicInteger forces = new AtomicInteger();
    disk.onForce = forces::incrementAndGet;
    state(mebibytes(3)).writeTo(sink);
    assertEquals(3, forces.get());
    sink.abort();
  }

  @Test
  void snapshotThatAnInstalledOneReplacesIsNotForcedToItsEnd() throws IOException {
    SnapshotFiles files = open();
    SnapshotSink sink = files.receive(meta(20));
    state(SMALL).writeTo(sink);
    sink.finish();
    assertThrows(
        AbandonedSnapshotException.class,
        () ->
            files.save(
                meta(10),
                chunks -> {
                  state(mebibytes(2)).writeTo(chunks);
                  files.install(meta(20));
                }));
    assertEquals(List.of(name(20)), names());
  }

  @Test
  void snapshotOfSeveralStepsIsIntactOnTheRealDisk() throws IOException {
    SnapshotFiles.open(new LocalSnapshotDirectory(directory, Disk.LOCAL), damages::add)
        .save(meta(10), state(mebibytes(3)));
    assertEquals(mebibytes(3), read(open()));
  }

  @Test
  void aFailedForceOrWriteIsNotAFullDisk() throws IOException {
    SnapshotFiles files = open();
    files.save(meta(10), state(SMALL));
    disk.forceError = "Input/output error";
    IOException force =
        assertThrows(IOException.class, () -> files.save(meta(20), state(large(1))));
    assertFalse(force instanceof NoSpaceException);
    SnapshotSink sink = files.receive(meta(20));
    sink.put(SMALL.getFirst());
    assertFalse(assertThrows(IOException.class, sink::finish) instanceof NoSpaceException);
    disk.forceError = null;
    disk.writeError = "Input/output error";
    IOException write =
        assertThrows(IOException.class, () -> files.save(meta(20), state(large(1))));
    assertFalse(write instanceof NoSpaceException);
    disk.writeError = null;
    assertEquals(SMALL, read(open()), "the old snapshot is used");
  }

  /** Clients wait for the forces of the log on the same disk. */
  @Test
  void aPauseFollowsEachStepOfASave() throws IOException {
    SnapshotFiles files = open();
    disk.forceMillis = 30;
    List<Long> starts = new ArrayList<>();
    disk.onForce = () -> starts.add(System.nanoTime());
    files.save(meta(10), state(mebibytes(3)));
    long millis = (starts.get(2) - starts.getFirst()) / 1_000_000;
    assertTrue(millis >= 110, "two forces of 30 ms and their pauses took " + millis);
  }

  @Test
  void offlineSaveForcesTheFileAndItsNameOnce() throws IOException {
    SnapshotFiles files = open();
    List<List<String>> namesAtForces = new ArrayList<>();
    disk.onForce = () -> namesAtForces.add(List.of(directory.toFile().list()));
    files.saveOffline(meta(10), state(mebibytes(3)));
    assertEquals(List.of(List.of("saving.new"), List.of(name(10))), namesAtForces);
    assertEquals(mebibytes(3), read(open()));
  }
}
