package io.lockstep.system.harness;

import io.lockstep.system.harness.hosts.Commands;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** What a node must not use more and more of. */
enum Resource {
  HEAP("heap in MiB", 16),
  THREADS("threads", 4),
  OPEN_FILES("open files", 16),
  /** The log grows and shrinks by segments of 64 MiB. */
  DISK("disk in MiB", 192);

  final String title;

  /** The growth that still counts as level. */
  final long tolerance;

  Resource(String title, long tolerance) {
    this.title = title;
    this.tolerance = tolerance;
  }

  long measure(TestNodeProcess node) throws IOException {
    return switch (this) {
      case HEAP -> liveHeapBytes(node) >> 20;
      case THREADS -> entries(node, "task");
      case OPEN_FILES -> entries(node, "fd");
      case DISK -> bytes(node.data.toFile()) >> 20;
    };
  }

  /** The histogram follows a full collection, and ends with the total size. */
  private static long liveHeapBytes(TestNodeProcess node) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String histogram = Commands.run(jcmd, Long.toString(node.pid()), "GC.class_histogram").strip();
    return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
  }

  private static long entries(TestNodeProcess node, String folder) throws IOException {
    try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(node.pid()), folder))) {
      return entries.count();
    }
  }

  /** Unlike {@link Files#walk}, this accepts that the node deletes files meanwhile. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(Resource::bytes).sum();
  }
}
