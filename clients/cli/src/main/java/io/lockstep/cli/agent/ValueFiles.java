package io.lockstep.cli.agent;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.lockstep.client.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A file for each value of a synced folder. Such a file never changes, and the copies of the folder
 * have hard links to it. So the inode tells whether the sync has made a file, also after a crash.
 */
final class ValueFiles {
  record Value(Path file, Object inode, Bytes contents) {}

  private final Path folder;
  private final FileMode mode;
  private final Map<Object, Value> byInode = new HashMap<>();

  /** Reads the values that an earlier run has left. */
  ValueFiles(Path folder, FileMode mode) throws IOException {
    this.folder = Disk.privateFolder(folder);
    this.mode = mode;
    for (Path file : Disk.list(folder)) {
      if (Files.isRegularFile(file, NOFOLLOW_LINKS)) {
        mode.applyToFile(file);
        remember(file, Bytes.of(Files.readAllBytes(file)));
      }
    }
  }

  /** Returns null for a file of somebody else. */
  @Nullable Value find(@Nullable BasicFileAttributes file) {
    return file == null ? null : byInode.get(file.fileKey());
  }

  Value create(Bytes contents) throws IOException {
    Path file = Files.createTempFile(folder, "", "");
    try {
      Files.write(file, contents.toArray());
      mode.applyToFile(file);
      return remember(file, contents);
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  void delete(Value value) throws IOException {
    byInode.remove(value.inode());
    Files.deleteIfExists(value.file());
  }

  void keepOnly(Set<Value> used) throws IOException {
    for (Value value : List.copyOf(byInode.values())) {
      if (!used.contains(value)) {
        delete(value);
      }
    }
  }

  /** Writes the names of the values to the disk. */
  void force() throws IOException {
    Disk.force(folder);
  }

  private Value remember(Path file, Bytes contents) throws IOException {
    Object inode = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    Value value = new Value(file, inode, contents);
    byInode.put(inode, value);
    return value;
  }
}
