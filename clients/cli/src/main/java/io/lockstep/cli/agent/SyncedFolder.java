package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.lockstep.cli.agent.WorkFolder.Location;
import io.lockstep.cli.common.CallerBytes;
import io.lockstep.cli.common.CommandException;
import io.lockstep.cli.common.Text;
import io.lockstep.client.Bytes;
import io.lockstep.client.WatchEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a prefix as a plain directory. An update first writes all changed files in the work
 * folder, so that a full disk changes nothing. Then it renames each file into place.
 */
final class SyncedFolder implements Target {
  /** The folder for new files. It remains after an update that has not ended. */
  private static final String STAGE = "stage";

  /** Above the largest value of any cluster. */
  private static final long VALUE_BYTES_MAX = 16 << 20;

  /** A file whose contents are known, as long as its attributes stay the same. */
  private record Known(Bytes contents, Object inode, FileTime modified) {
    static Known of(Bytes contents, BasicFileAttributes file) {
      return new Known(contents, file.fileKey(), file.lastModifiedTime());
    }

    boolean describes(BasicFileAttributes file) {
      return file.size() == contents.size() && equals(of(contents, file));
    }
  }

  private final WorkFolder work;
  private final Path root;
  private final Path stage;
  private final FileMode mode;
  private final Consumer<String> warnings;
  private final FolderContents contents;
  private final WrittenFiles written;
  private final Map<String, Known> known = new HashMap<>();

  /** The folders that have got the mode in this run. */
  private final Set<Path> withMode = new HashSet<>();

  /** The folders whose entries have changed, and are not durable yet. */
  private final Set<Path> unforced = new HashSet<>();

  SyncedFolder(WorkFolder work, String prefix, FileMode mode, Consumer<String> warnings)
      throws IOException {
    this.work = work;
    this.root = work.location().target();
    this.stage = work.resolve(STAGE);
    this.mode = mode;
    this.warnings = warnings;
    this.contents = new FolderContents(prefix, warnings);
    this.written = new WrittenFiles(work);
  }

  /** The path must be free, an empty directory, or the directory of an earlier sync. */
  static void requireUsable(Location location) throws IOException {
    Path path = location.target();
    BasicFileAttributes present = Disk.attributes(path);
    if (Files.exists(location.work().resolve("revisions"))) {
      throw CommandException.usage(
          "an earlier version has made %1$s a link: delete %1$s and %2$s, and start again"
              .formatted(path, location.work()));
    } else if (present == null) {
      return;
    } else if (!present.isDirectory()) {
      throw CommandException.usage(
          path + " exists, and 'kv sync' has not made it: remove it, or choose another path");
    }
    Object device = Files.getAttribute(location.parent(), "unix:dev");
    boolean isMounted = !device.equals(Files.getAttribute(path, "unix:dev"));
    boolean isOwn = Files.exists(location.work().resolve(WrittenFiles.JOURNAL));
    if (isMounted || !(isOwn || Disk.list(path).isEmpty())) {
      throw CommandException.usage(
          "%s %s: give a new path, such as %s"
              .formatted(
                  path, isMounted ? "is a mount point" : "has other files", path.resolve("keys")));
    }
  }

  @Override
  public void accept(WatchEvent event) {
    contents.accept(event);
  }

  @Override
  public boolean isEmpty() {
    return contents.files().isEmpty();
  }

  @Override
  public boolean write(BeforeChange beforeChange) throws IOException {
    requireUsable(work.location());
    boolean exists = Files.exists(root);
    List<String> stale = findStale();
    List<String> gone =
        written.names().stream().filter(name -> !contents.files().containsKey(name)).toList();
    boolean changes = !exists || !stale.isEmpty() || !gone.isEmpty();
    if (changes || Files.exists(stage)) {
      try {
        replace(stale, gone, changes ? beforeChange : () -> {});
      } finally {
        emptyStage();
      }
      Files.delete(stage);
    }
    return changes;
  }

  /** Returns the names whose files differ from their keys. Warns of the changes of others. */
  private List<String> findStale() throws IOException {
    List<String> stale = new ArrayList<>();
    List<String> damaged = new ArrayList<>();
    for (Map.Entry<String, Bytes> wanted : contents.files().entrySet()) {
      String name = wanted.getKey();
      long checksum = written.checksumOf(name);
      Known before = known.get(name);
      Known now = checksum == WrittenFiles.DELETED ? null : read(name, before);
      if (now == null || !now.contents().equals(wanted.getValue())) {
        stale.add(name);
        boolean isIntact = now != null && WrittenFiles.checksum(now.contents()) == checksum;
        if (checksum != WrittenFiles.DELETED && !isIntact) {
          damaged.add(name);
        }
      } else if (!now.equals(before)) {
        mode.applyToFile(pathOf(name));
        applyModeToParents(pathOf(name));
        known.put(name, new Known(wanted.getValue(), now.inode(), now.modified()));
      }
    }
    // After a crash, the journal can be ahead of the files.
    if (!damaged.isEmpty() && Files.notExists(stage)) {
      int others = damaged.size() - 1;
      warnings.accept(
          "another program has changed or deleted "
              + pathOf(damaged.getFirst())
              + (others == 0 ? "" : " and " + Text.count(others, "other file"))
              + ". The update restores the values: change the keys, not the files");
    }
    return stale;
  }

  /** Returns null if the name is no regular file. */
  private @Nullable Known read(String name, @Nullable Known before) throws IOException {
    Path path = pathOf(name);
    BasicFileAttributes file = Disk.attributes(path);
    if (file != null && before != null && before.describes(file)) {
      return before;
    }
    return file != null
            && file.isRegularFile()
            && file.size() <= VALUE_BYTES_MAX
            && obstacleOf(path) == null
        ? Known.of(Bytes.of(Files.readAllBytes(path)), file)
        : null;
  }

  private void replace(List<String> stale, List<String> gone, BeforeChange beforeChange)
      throws IOException {
    emptyStage();
    written.record(Map.of()); // The journal marks the directory as that of a sync.
    List<Path> staged = new ArrayList<>();
    Map<String, Long> checksums = new HashMap<>();
    for (String name : stale) {
      Path file = Files.createFile(stage.resolve("file" + staged.size()), Disk.PRIVATE_FILE);
      Files.write(file, valueOf(name).toArray());
      mode.applyToFile(withGroupOfRoot(file));
      staged.add(file);
      checksums.put(name, WrittenFiles.checksum(valueOf(name)));
    }
    Disk.forceAll(stage, staged);
    beforeChange.run();
    createFolder(root);
    // A file must go before a folder can get its name, and the reverse.
    for (String name : gone) {
      delete(pathOf(name));
      known.remove(name);
    }
    for (String name : stale) {
      makeRoom(pathOf(name), written.checksumOf(name) != WrittenFiles.DELETED);
    }
    forceFolders();
    gone.forEach(name -> checksums.put(name, WrittenFiles.DELETED));
    written.record(checksums);
    for (int i = 0; i < stale.size(); i++) {
      Path path = pathOf(stale.get(i));
      BasicFileAttributes file = Objects.requireNonNull(Disk.attributes(staged.get(i)));
      createFolder(parentOf(path));
      Disk.replace(staged.get(i), path);
      unforced.add(parentOf(path));
      known.put(stale.get(i), Known.of(valueOf(stale.get(i)), file));
    }
    forceFolders();
  }

  private void emptyStage() throws IOException {
    for (Path left : Disk.list(Disk.privateFolder(stage))) {
      Files.delete(left);
    }
  }

  private void forceFolders() throws IOException {
    Disk.forceAll(root, unforced);
    unforced.clear();
  }

  /** The group matters only if it may do more than others. */
  private Path withGroupOfRoot(Path staged) throws IOException {
    if (mode.favoursGroup() && Files.exists(root)) {
      Disk.copyAttribute("unix:gid", root, staged);
    }
    return staged;
  }

  /**
   * Creates a folder in the stage, where it inherits the group of a setgid directory. In place it
   * would not, because a change of its parent's mode can clear that bit.
   */
  private void createFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder, NOFOLLOW_LINKS)) {
      if (!folder.equals(root)) {
        createFolder(parentOf(folder));
      }
      Path next = withGroupOfRoot(Disk.privateFolder(stage.resolve("folder")));
      mode.applyToFolder(next);
      Files.move(next, folder, ATOMIC_MOVE);
      unforced.add(parentOf(folder));
    } else if (withMode.add(folder)
        && Files.getOwner(folder).equals(Files.getOwner(work.resolve("lock")))) {
      mode.applyToFolder(folder);
    }
  }

  /** An earlier run can have had another mode. */
  private void applyModeToParents(Path file) throws IOException {
    for (Path parent = parentOf(file);
        parent.startsWith(root) && !withMode.contains(parent);
        parent = parentOf(parent)) {
      createFolder(parent);
    }
  }

  private void delete(Path file) throws IOException {
    if (obstacleOf(file) == null && !Files.isDirectory(file, NOFOLLOW_LINKS)) {
      Files.deleteIfExists(file);
      Path parent = parentOf(file);
      while (!parent.equals(root) && Disk.deleteIfEmpty(parent)) {
        parent = parentOf(parent);
      }
      unforced.add(parent);
    }
  }

  /** Moves aside what others have put at the path of a file, or at that of a parent. */
  private void makeRoom(Path file, boolean isOwn) throws IOException {
    Path obstacle = obstacleOf(file);
    BasicFileAttributes present = obstacle == null ? Disk.attributes(file) : null;
    if (present != null && (present.isDirectory() ? !Disk.deleteIfEmpty(file) : !isOwn)) {
      obstacle = file;
    }
    if (obstacle != null) {
      Path place =
          Files.createTempDirectory(work.location().work(), "kept-")
              .resolve(obstacle.getFileName());
      Files.move(obstacle, place);
      warnings.accept(
          "a key needs the name of a file that 'kv sync' has not made. That file is now " + place);
    }
  }

  /** The first parent below the root that is a link or a file; null if there is none. */
  private @Nullable Path obstacleOf(Path file) throws IOException {
    for (int count = root.getNameCount() + 1; count < file.getNameCount(); count++) {
      Path parent = root.resolve(file.subpath(root.getNameCount(), count));
      BasicFileAttributes attributes = Disk.attributes(parent);
      if (attributes == null || !attributes.isDirectory()) {
        return attributes == null ? null : parent;
      }
    }
    return null;
  }

  private Path pathOf(String name) {
    return root.resolve(CallerBytes.path(name));
  }

  private Bytes valueOf(String name) {
    return Objects.requireNonNull(contents.files().get(name));
  }

  private static Path parentOf(Path path) {
    return Objects.requireNonNull(path.getParent());
  }
}
