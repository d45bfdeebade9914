package io.lockstep.cli.backup;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.backup.BackupFolder.Receipt;
import io.lockstep.cli.common.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of {@code backup run}, and which of them it deletes. */
class BackupFolderTest {
  private static final Path BACKUP =
      Path.of("../../system-tests/src/test/resources/released/first/state.backup.gz");
  private static final String CLUSTER = "a".repeat(32);
  private static final Instant MONDAY = Instant.parse("2026-12-28T00:00:00Z");

  private Path directory;
  private BackupFolder folder;

  @BeforeEach
  void create(@TempDir Path parent) throws IOException {
    directory = parent.resolve("backups");
    folder = new BackupFolder(directory, "default", CLUSTER);
    folder.prepare();
  }

  private static byte[] backup() throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(BACKUP))) {
      return in.readAllBytes();
    }
  }

  private static Instant hour(int hour) {
    return MONDAY.plusSeconds(3_600L * hour);
  }

  private static Receipt write(BackupFolder into, int hour) throws Exception {
    return into.write(
        hour(hour),
        hour(hour),
        out -> {
          out.write(backup());
          return 7;
        });
  }

  private Path file(int hour) {
    return directory.resolve(folder.nameOf(hour(hour)));
  }

  private Set<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.collect(toSet());
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void onlyTheOwnerCanReadTheFolderAndItsFiles() throws Exception {
    assertTrue(folder.isIntact(write(folder, 0)));
    assertEquals("rwx------", mode(directory));
    for (Path file : files()) {
      assertEquals("rw-------", mode(file));
    }
  }

  @Test
  void rulesKeepTheNewestBackupOfEachUnitThatHasOne() {
    List<Instant> hourly = IntStream.range(0, 24 * 40).mapToObj(i -> hour(1 - i)).toList();
    assertEquals("{0, 1, 2, 26, 170}", Retention.parse(" 2H, 3d,3w").kept(hourly).toString());
    assertEquals("{0, 650}", Retention.parse("2mo,5y").kept(hourly).toString());
    assertEquals("{0, 1, 2}", Retention.parse("3").kept(hourly).toString());
    assertEquals(hourly.size(), Retention.parse("all").kept(hourly).cardinality());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0", "0d", "7d,", "30m", "-1", "99999999999"})
  void ruleThatIsUnclearOrKeepsNothingIsRefused(String rules) {
    assertThrows(CommandException.class, () -> Retention.parse(rules));
  }

  @Test
  void pruningLeavesAllThatThisScheduleOfThisClusterHasNotWritten() throws Exception {
    write(new BackupFolder(directory, "default", "b".repeat(32)), 0);
    write(new BackupFolder(directory, "default-" + CLUSTER, CLUSTER), 0);
    Files.write(file(0), backup());
    Path outside = Files.write(directory.resolveSibling("outside"), backup());
    Set<Path> foreign = new HashSet<>(files());
    write(folder, 1);
    Files.writeString(file(1), "replaced by somebody");
    write(folder, 2);
    Files.delete(file(2));
    Files.createSymbolicLink(file(2), outside);
    write(folder, 3);

    folder.prune(Retention.parse("1"), write(folder, 4).period());

    Path receipt = directory.resolve("." + folder.nameOf(hour(4)) + ".json");
    foreign.addAll(List.of(file(1), file(2), file(4), receipt));
    assertEquals(foreign, files());
    assertTrue(Files.exists(outside));
  }

  @Test
  void foreignFileOrLinkWithTheNameOfThePeriodIsNotReplaced() throws Exception {
    Files.writeString(file(0), "mine");
    Files.createSymbolicLink(file(1), directory.resolve("missing"));
    assertThrows(CommandException.class, () -> write(folder, 0));
    assertThrows(CommandException.class, () -> write(folder, 1));
    assertEquals(Set.of(file(0), file(1)), files());
  }

  @Test
  void backupFromAClockThatWasAheadDoesNotDisplaceLaterOnes() throws Exception {
    write(folder, 100_000);
    write(folder, 1);
    folder.prune(Retention.parse("2h"), write(folder, 2).period());
    assertFalse(Files.exists(file(100_000)));
    assertTrue(Files.exists(file(1)) && Files.exists(file(2)));
  }

  @Test
  void newestIntactBackupStaysIfTheCommandHasMovedTheNewOneAway() throws Exception {
    for (int hour = 0; hour < 3; hour++) {
      write(folder, hour);
    }
    byte[] damaged = Files.readAllBytes(file(2));
    damaged[damaged.length / 2]++;
    Files.write(file(2), damaged);
    Receipt current = write(folder, 3);
    Files.delete(file(3));

    folder.prune(Retention.parse("1"), current.period());

    assertFalse(Files.exists(file(0)));
    assertTrue(Files.exists(file(1)));
    assertEquals(current, folder.receiptOf(hour(3)));
  }

  @Test
  void failedWriteLeavesNoFileAndOnlyOwnPartialFilesAreRemoved() throws Exception {
    Files.createFile(directory.resolve(".lockstep-default-" + CLUSTER + "-12.partial"));
    Path other = Files.createFile(directory.resolve(".lockstep-12.partial"));
    folder.prepare();
    BackupFolder.Source fullDisk =
        out -> {
          out.write(new byte[100]);
          throw new IOException("No space left on device");
        };
    assertThrows(IOException.class, () -> folder.write(MONDAY, MONDAY, fullDisk));
    assertEquals(Set.of(other), files());
  }

  @Test
  void damagedReceiptCountsAsNone() throws Exception {
    write(folder, 0);
    for (String text : List.of("{", "{}", "[]")) {
      Files.writeString(directory.resolve("." + folder.nameOf(hour(0)) + ".json"), text);
      folder.prune(Retention.parse("1"), write(folder, 1).period());
      assertTrue(Files.exists(file(0)));
    }
  }
}
