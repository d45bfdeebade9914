package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.lockstep.cli.agent.ValueFiles.Value;
import io.lockstep.client.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One of the two directories of a {@link SyncedFolder}. Names are relative to its root. */
final class FolderCopy {
  /** A larger copy is searched for the changes of others only if its root has changed. */
  private static final int ALWAYS_SCANNED_FILES_MAX = 100;

  private static final Path ROOT = Path.of("");

  /** Takes a file of somebody else out of the way. */
  interface Obstacles {
    void moveAside(Path file) throws IOException;
  }

  private final ValueFiles values;
  private final Map<Path, Bytes> wanted;
  private final FileMode mode;
  private final Obstacles obstacles;
  private final Map<Path, Value> files = new HashMap<>();

  /** The names whose files may differ from the wanted ones. */
  private Set<Path> stale = new HashSet<>();

  private Set<Path> unforced = new HashSet<>();
  private final List<Path> foreign = new ArrayList<>();
  private Path root;

  /** The time of the root's last known change; null before the first scan. */
  private @Nullable FileTime modified;

  FolderCopy(
      Path root, ValueFiles values, Map<Path, Bytes> wanted, FileMode mode, Obstacles obstacles) {
    this.root = root;
    this.values = values;
    this.wanted = wanted;
    this.mode = mode;
    this.obstacles = obstacles;
  }

  Path root() {
    return root;
  }

  Collection<Value> values() {
    return files.values();
  }

  void markStale(Path name) {
    if (wanted.containsKey(name) || files.containsKey(name)) {
      stale.add(name);
    } else {
      stale.remove(name);
    }
  }

  boolean isCurrent() {
    stale.removeIf(name -> Objects.equals(wanted.get(name), contents(name)));
    if (stale.isEmpty()) {
      stale = new HashSet<>(); // An iteration costs as much as the set's largest size.
    }
    return stale.isEmpty();
  }

  private @Nullable Bytes contents(Path name) {
    Value value = files.get(name);
    return value == null ? null : value.contents();
  }

  void renameTo(Path other) throws IOException {
    Files.move(root, other, ATOMIC_MOVE);
    root = other;
  }

  /** Finds the files that others have added, replaced or deleted. */
  void scanIfTouched() throws IOException {
    FileTime time = Files.getLastModifiedTime(root);
    if (!time.equals(modified) || files.size() <= ALWAYS_SCANNED_FILES_MAX) {
      files.clear();
      foreign.clear();
      scan(ROOT, modified == null);
      modified = time;
      stale.addAll(files.keySet());
      stale.addAll(wanted.keySet());
    }
  }

  /** An earlier run can have had another mode, and have ended before it forced its files. */
  private void scan(Path folder, boolean isFirst) throws IOException {
    if (isFirst) {
      mode.applyToFolder(root.resolve(folder));
      unforced.add(folder);
    }
    for (Path entry : Disk.list(root.resolve(folder))) {
      Path name = folder.resolve(entry.getFileName());
      BasicFileAttributes attributes = Disk.attributes(entry);
      Value value = values.find(attributes);
      if (value != null) {
        files.put(name, value);
        if (isFirst) {
          unforced.add(name);
        }
      } else if (attributes != null && attributes.isDirectory()) {
        scan(name, isFirst);
        if (isFirst) {
          Disk.deleteIfEmpty(entry); // A crash can leave an empty one.
        }
      } else if (attributes != null) {
        foreign.add(name);
      }
    }
  }

  /**
   * Makes the files equal to the wanted ones, and durable. It shares values with the other copy.
   */
  void update(FolderCopy other) throws IOException {
    if (!isCurrent()) {
      // A file must go before a folder can get its name, and the reverse.
      for (Path name : stale) {
        remove(name, other);
      }
      for (Path name : stale) {
        add(name, other);
      }
      stale = new HashSet<>();
    }
    values.force();
    Disk.forceAll(root, unforced);
    unforced = new HashSet<>();
    modified = Files.getLastModifiedTime(root);
  }

  private void remove(Path name, FolderCopy other) throws IOException {
    Value value = files.remove(name);
    if (value == null) {
      return;
    }
    if (obstacleOf(name) == null && value.equals(values.find(attributes(name)))) {
      Files.delete(root.resolve(name));
      deleteEmptyParents(name);
    }
    if (!value.equals(other.files.get(name))) {
      values.delete(value);
    }
  }

  private void add(Path name, FolderCopy other) throws IOException {
    Bytes contents = wanted.get(name);
    if (contents == null) {
      return;
    }
    Path obstacle = obstacleOf(name);
    if (obstacle != null || attributes(name) != null) {
      obstacles.moveAside(root.resolve(obstacle != null ? obstacle : name));
    }
    createParents(name);
    Value value = other.files.get(name);
    if (value == null || !value.contents().equals(contents)) {
      value = values.create(contents);
    }
    Files.createLink(root.resolve(name), value.file());
    files.put(name, value);
    unforced.add(name);
  }

  /** Moves the files of others to the copy that replaces this one, so that they keep their path. */
  void handOverForeignFiles(FolderCopy next) throws IOException {
    for (Path name : foreign) {
      if (obstacleOf(name) != null || attributes(name) == null) {
        continue;
      }
      if (next.obstacleOf(name) != null || next.attributes(name) != null) {
        obstacles.moveAside(root.resolve(name));
      } else {
        next.createParents(name);
        Files.move(root.resolve(name), next.root.resolve(name));
        next.foreign.add(name);
      }
      deleteEmptyParents(name);
    }
    foreign.clear();
  }

  /** The first parent of the name that is a link or a file; null if there is none. */
  private @Nullable Path obstacleOf(Path name) throws IOException {
    for (int count = 1; count < name.getNameCount(); count++) {
      BasicFileAttributes parent = attributes(name.subpath(0, count));
      if (parent == null || !parent.isDirectory()) {
        return parent == null ? null : name.subpath(0, count);
      }
    }
    return null;
  }

  private void createParents(Path name) throws IOException {
    unforced.add(ROOT);
    for (int count = 1; count < name.getNameCount(); count++) {
      Path parent = name.subpath(0, count);
      if (!Files.isDirectory(root.resolve(parent), NOFOLLOW_LINKS)) {
        mode.applyToFolder(Disk.privateFolder(root.resolve(parent)));
      }
      unforced.add(parent);
    }
  }

  private void deleteEmptyParents(Path name) throws IOException {
    unforced.remove(name);
    Path parent = name.getParent();
    while (parent != null && Disk.deleteIfEmpty(root.resolve(parent))) {
      unforced.remove(parent);
      parent = parent.getParent();
    }
    unforced.add(parent == null ? ROOT : parent);
  }

  private @Nullable BasicFileAttributes attributes(Path name) throws IOException {
    return Disk.attributes(root.resolve(name));
  }
}
