package io.lockstep.ops.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Removes the files that a command has written into a missing or empty directory. */
final class UnfinishedDirectory {
  private static final int RESERVE_BYTES = 4 << 20;

  private final Path directory;
  private final boolean existed;
  private final boolean wasEmpty;

  /** Freed before the removal, which needs memory while the state still fills the heap. */
  private final AtomicReference<byte[]> reserve = new AtomicReference<>(new byte[RESERVE_BYTES]);

  /** Call this before the command writes. */
  UnfinishedDirectory(Path directory) {
    this.directory = directory;
    this.existed = !Files.notExists(directory);
    this.wasEmpty = !existed || isEmpty(directory);
  }

  private static boolean isEmpty(Path directory) {
    try {
      return children(directory).isEmpty();
    } catch (IOException unreadable) {
      return false;
    }
  }

  private static List<Path> children(Path directory) throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      return children.filter(child -> !child.endsWith("lost+found")).toList();
    }
  }

  /** Leaves a directory alone that had files before. */
  void remove() throws IOException {
    reserve.set(new byte[0]);
    if (!wasEmpty || !Files.isDirectory(directory)) {
      return;
    }
    for (Path child : existed ? children(directory) : List.of(directory)) {
      try (Stream<Path> tree = Files.walk(child)) {
        for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
