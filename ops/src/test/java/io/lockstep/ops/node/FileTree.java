package io.lockstep.ops.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Describes the files below a directory, so that a test can show that none has changed. */
public final class FileTree {
  private FileTree() {}

  /** The owner, mode, times of the last changes and a checksum of each file, by name. */
  public static SortedMap<String, String> of(Path root) throws IOException {
    SortedMap<String, String> files = new TreeMap<>();
    for (Path path : paths(root)) {
      CRC32C checksum = new CRC32C();
      if (Files.isRegularFile(path)) {
        checksum.update(Files.readAllBytes(path));
      }
      Map<String, Object> attributes =
          Files.readAttributes(path, "unix:uid,gid,mode,size,ino,lastModifiedTime,ctime");
      files.put(
          root.relativize(path).toString(), new TreeMap<>(attributes) + " " + checksum.getValue());
    }
    return files;
  }

  public static List<Path> paths(Path root) throws IOException {
    try (Stream<Path> tree = Files.walk(root)) {
      return tree.sorted().toList();
    }
  }

  /** Gives all files to the user and the group with this number. Needs root. */
  public static void giveTo(int owner, Path root) throws IOException {
    for (Path path : paths(root)) {
      Files.setAttribute(path, "unix:uid", owner);
      Files.setAttribute(path, "unix:gid", owner);
    }
  }
}
