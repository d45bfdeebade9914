package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.lockstep.cli.agent.WorkFolder.Location;
import io.lockstep.cli.common.CommandException;
import io.lockstep.client.Bytes;
import io.lockstep.client.Change;
import io.lockstep.client.KeyValue;
import io.lockstep.client.WatchEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SyncedFolderTest {
  private static final String PREFIX = "p/";

  @TempDir private Path parent;
  private final List<String> warnings = new ArrayList<>();
  private final Map<String, String> keys = new HashMap<>();
  private Path path;
  private WorkFolder work;
  private SyncedFolder folder;
  private long revision;

  @BeforeEach
  void open() throws IOException {
    path = parent.resolve("conf");
    work = WorkFolder.open(Location.of(path.toString()));
    restart(FileMode.PRIVATE);
  }

  @AfterEach
  void close() throws IOException {
    work.close();
  }

  static Stream<String> namesWithoutAFile() {
    return Stream.of(
        "",
        ".",
        "..",
        "../../../out",
        "a/../b",
        "/a",
        "a//b",
        "a/",
        "a\0",
        "a\nb",
        "é".repeat(128),
        "a/".repeat(512) + "a");
  }

  @ParameterizedTest
  @MethodSource("namesWithoutAFile")
  void keyThatNoFileCanNameIsSkippedWithAWarning(String name) throws IOException {
    put("good", "1");
    put(name, "2");
    write();

    assertEquals(Map.of("good", "1"), read(path));
    assertEquals(2, Disk.list(parent).size(), "the directory and the work folder");
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("gets no file"), warnings::toString);
  }

  @Test
  void folderHidesTheKeyOfItsNameOnlyWhileItHasKeys() throws IOException {
    put("a", "file");
    write();
    put("a/b", "inner");
    write();
    assertEquals(Map.of("a/b", "inner"), read(path));
    assertTrue(warnings.getFirst().contains("'p/a/b' needs its name"), warnings::toString);

    delete("a/b");
    write();
    assertEquals(Map.of("a", "file"), read(path));
  }

  @Test
  void directoryStaysAndOnlyAChangedFileIsNew() throws IOException {
    put("a", "1");
    put("b", "1");
    write();
    List<Object> before = inodes(path, path.resolve("b"));
    FileTime old = FileTime.fromMillis(0);
    Files.setLastModifiedTime(path.resolve("a"), old);

    for (String value : List.of("2", "1")) {
      put("a", value);
      write();
    }

    assertTrue(Files.isDirectory(path, NOFOLLOW_LINKS));
    assertEquals(before, inodes(path, path.resolve("b")));
    assertNotEquals(old, Files.getLastModifiedTime(path.resolve("a")));
    assertEquals(Set.of("lock", "written"), read(work.location().work()).keySet());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nextUpdateRestoresEditedAndDeletedFilesWithAWarning(boolean restarts) throws IOException {
    List.of("edited", "sub/deleted", "other").forEach(name -> put(name, "1"));
    write();
    Files.writeString(path.resolve("edited"), "mine");
    Files.delete(path.resolve("sub/deleted"));
    put("other", "2");
    if (restarts) {
      restart(FileMode.PRIVATE);
    }

    write();

    assertEquals(keys, read(path));
    assertEquals(1, warnings.size());
    assertTrue(warnings.getFirst().contains("and 1 other file"), warnings::toString);
  }

  @Test
  void nextStartCompletesAnUpdateThatACrashHasEnded() throws IOException {
    put("a", "1");
    write();
    new WrittenFiles(work).record(Map.of("a", 2L, "b", 2L, "gone", 2L));
    Files.writeString(path.resolve("gone"), "2");
    Files.writeString(work.resolve("written"), "3 tor", APPEND);
    Files.writeString(Files.createDirectory(work.resolve("stage")).resolve("file0"), "2");
    put("a", "2");
    put("b", "2");
    restart(FileMode.PRIVATE);

    assertTrue(write());

    assertEquals(keys, read(path));
    assertEquals(keys.keySet(), new WrittenFiles(work).names());
    assertEquals(List.of(), warnings);
  }

  @Test
  void linkOfTheLastReleaseIsRefusedWithBothPaths() throws IOException {
    Files.createSymbolicLink(path, Files.createDirectories(work.resolve("revisions/1")));
    String message = assertThrows(CommandException.class, this::write).getMessage();
    assertTrue(message.contains("delete " + path + " and " + work.location().work()), message);
  }

  private static List<Object> inodes(Path... paths) throws IOException {
    List<Object> inodes = new ArrayList<>();
    for (Path each : paths) {
      inodes.add(Files.getAttribute(each, "unix:ino"));
    }
    return inodes;
  }

  @Test
  void equalContentsAreNoChangeAlsoAfterARestart() throws IOException {
    put("a", "1");
    assertTrue(write());
    put("a", "2");
    put("a", "1");
    assertFalse(write());
    restart(FileMode.PRIVATE);
    assertFalse(write());

    Files.writeString(path.resolve("a"), "edited");
    restart(FileMode.PRIVATE);
    assertTrue(write());
    assertEquals(Map.of("a", "1"), read(path));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void filesFollowRandomChangesThroughFailuresAndRestarts(int seed) throws IOException {
    List<String> names = List.of("a", "a/b", "a/b/c", "a/d", "a.b", "e", "e/f", "g/h");
    Random random = new Random(seed);
    write();
    for (int round = 0; round < 60; round++) {
      Map<String, String> before = read(path);
      for (int i = 0; i < 3; i++) {
        String name = names.get(random.nextInt(names.size()));
        if (random.nextBoolean()) {
          put(name, "v" + random.nextInt(3));
        } else {
          delete(name);
        }
      }
      Map<String, String> expected = new HashMap<>(keys);
      expected.keySet().removeIf(a -> keys.keySet().stream().anyMatch(b -> b.startsWith(a + "/")));
      if (!expected.equals(before) && random.nextInt(5) == 0) {
        assertThrows(IOException.class, () -> folder.write(SyncedFolderTest::failBeforeChange));
        assertEquals(before, read(path));
      } else {
        assertEquals(!expected.equals(before), write());
        assertEquals(expected, read(path));
      }
      if (random.nextInt(10) == 0) {
        restart(FileMode.PRIVATE);
      }
    }
    assertFalse(
        warnings.toString().matches(".*(has not made|another program).*"), warnings::toString);
  }

  @Test
  void filesOfTheUserKeepTheirPathThroughUpdatesAndRestarts() throws IOException {
    put("sub/a", "0");
    write();
    Files.writeString(path.resolve("mine"), "m");
    Files.writeString(path.resolve("sub/mine"), "s");
    delete("sub/a");
    for (String value : List.of("1", "2", "3")) {
      put("b", value);
      write();
      assertEquals(Map.of("b", value, "mine", "m", "sub/mine", "s"), read(path));
      restart(FileMode.PRIVATE);
    }
  }

  @Test
  void linkOrFileOfTheUserWithTheNameOfAKeyIsMovedAsideAndNotFollowed() throws IOException {
    Path outside = Files.createDirectory(parent.resolve("outside"));
    put("a", "1");
    write();
    Files.createSymbolicLink(path.resolve("link"), outside);
    Files.writeString(path.resolve("mine"), "m");
    put("link/file", "2");
    put("mine", "3");
    write();

    assertEquals(keys, read(path));
    assertEquals(List.of(), Disk.list(outside));
    assertEquals(2, warnings.size(), warnings::toString);
    assertTrue(read(work.location().work()).containsValue("m"));
  }

  @Test
  void onlyAnEmptyDirectoryIsTakenOver() throws IOException {
    Path mine = Files.writeString(Files.createDirectory(path).resolve("mine"), "m");
    put("a", "1");
    assertThrows(CommandException.class, this::write);
    assertEquals(Map.of("mine", "m"), read(path));

    Files.delete(mine);
    write();
    assertEquals(keys, read(path));
  }

  @Test
  void modeReachesFilesAndFoldersAlsoOfAnEarlierRun() throws IOException {
    put("sub/a", "1");
    write();
    List<Path> paths =
        List.of(work.location().work(), path.resolve("sub"), path.resolve("sub/a"), path);
    assertEquals(List.of("700", "700", "600", "700"), modes(paths));

    restart(FileMode.parse("640"));
    assertFalse(write());
    assertEquals(List.of("700", "750", "640", "750"), modes(paths));
  }

  private static List<String> modes(List<Path> paths) throws IOException {
    List<String> modes = new ArrayList<>();
    for (Path each : paths) {
      modes.add(Integer.toOctalString(FileMode.of(each).bits()));
    }
    return modes;
  }

  private static void failBeforeChange() throws IOException {
    throw new IOException("No space left on device");
  }

  private void restart(FileMode mode) throws IOException {
    folder = new SyncedFolder(work, PREFIX, mode, warnings::add);
    folder.accept(new WatchEvent.State(revision, keys.keySet().stream().map(this::item).toList()));
  }

  private boolean write() throws IOException {
    return folder.write(() -> {});
  }

  private void put(String name, String value) {
    keys.put(name, value);
    change(Change.Type.PUT, name, Optional.of(item(name)));
  }

  private void delete(String name) {
    keys.remove(name);
    change(Change.Type.DELETE, name, Optional.empty());
  }

  private void change(Change.Type type, String name, Optional<KeyValue> current) {
    Change change = new Change(type, Bytes.of(PREFIX + name), current, Optional.empty());
    folder.accept(new WatchEvent.Changes(++revision, Optional.empty(), List.of(change)));
  }

  private KeyValue item(String name) {
    Bytes key = Bytes.of(PREFIX + name);
    Bytes value = Bytes.of(keys.getOrDefault(name, ""));
    long version = 1;
    return new KeyValue(
        key, value, "", revision, revision, version, Optional.empty(), Optional.empty());
  }

  private static Map<String, String> read(Path folder) throws IOException {
    Path root = folder.toRealPath();
    Map<String, String> files = new HashMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path file : paths.filter(each -> Files.isRegularFile(each, NOFOLLOW_LINKS)).toList()) {
        files.put(root.relativize(file).toString(), Files.readString(file));
      }
    }
    return files;
  }
}
