package io.lockstep.raft.journal.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.raft.journal.AppendableSegment;
import io.lockstep.raft.journal.SegmentStore;
import io.lockstep.raft.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a segment whose pages have left the page cache before they are written to. */
@EnabledOnOs(OS.LINUX)
class EvictedSegmentTest {
  private static final int APPENDS = 2_000;
  private static final int APPEND_BYTES = 1_600;

  @TempDir private Path directory;

  /** With read-ahead each force would write 256 KiB or more. */
  @Test
  void aForceWritesLittleMoreThanTheAppendedBytes() throws Exception {
    try (SegmentStore store = new ChronicleSegmentStore(directory, Disk.LOCAL);
        AppendableSegment segment = store.create(1, 8 << 20, () -> false)) {
      evict(directory);
      long before = writtenBytes();
      for (int i = 0; i < APPENDS; i++) {
        segment.append(ByteBuffer.allocate(APPEND_BYTES));
        segment.force();
      }
      long each = (writtenBytes() - before) / APPENDS;
      assumeTrue(each > 0, "there is no disk under " + directory);
      assertTrue(each < 10 * APPEND_BYTES, "bytes written by a force: " + each);
    }
  }

  private static void evict(Path directory) throws IOException, InterruptedException {
    List<Path> files;
    try (Stream<Path> found = Files.walk(directory)) {
      files = found.filter(file -> file.toString().endsWith(".cq4")).toList();
    }
    assertEquals(1, files.size(), "one segment");
    int exit =
        new ProcessBuilder("dd", "if=" + files.getFirst(), "iflag=nocache", "count=0")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor();
    assertEquals(0, exit, "dd");
  }

  /** The bytes that this thread has written to files. Other tests write at the same time. */
  private static long writtenBytes() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/thread-self/io"))) {
      if (line.startsWith("write_bytes: ")) {
        return Long.parseLong(line.substring("write_bytes: ".length()));
      }
    }
    throw new IOException("no write_bytes in /proc/thread-self/io");
  }
}
