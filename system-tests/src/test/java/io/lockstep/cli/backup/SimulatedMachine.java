package io.lockstep.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A folder on a small disk, an upload command and their faults. They outlive a scheduler. */
final class SimulatedMachine {
  static final long DISK_BYTES = 8 << 20;

  /** The default of {@code --min-free} on this disk. */
  static final long RESERVE_BYTES = DISK_BYTES / 2;

  enum Fault {
    NONE,
    UPLOAD_FAILS,
    UPLOAD_HANGS,
    DOWNLOAD_HANGS,
    DIES_IN_DOWNLOAD,
    DIES_IN_UPLOAD,
    JAVA_UPDATED
  }

  final Path folder;
  final List<Path> uploaded = new ArrayList<>();
  final ByteArrayOutputStream output = new ByteArrayOutputStream();
  Fault fault = Fault.NONE;
  Duration uploadTime = Duration.ofSeconds(1);
  boolean uploadMoves;
  boolean hasNode = true;

  /** The bytes of other programs on the disk. */
  long otherBytes;

  SimulatedMachine(Path folder) {
    this.folder = folder;
  }

  /** The files with this suffix, by cluster and then by period. */
  List<File> files(String suffix) {
    File[] files = folder.toFile().listFiles((_, name) -> name.endsWith(suffix));
    return files == null ? List.of() : Stream.of(files).sorted().toList();
  }

  List<File> backups() {
    return files(".backup");
  }

  long freeBytes() {
    File[] files = folder.toFile().listFiles((_, name) -> !name.endsWith(".json"));
    return DISK_BYTES
        - otherBytes
        - (files == null ? 0 : Stream.of(files).mapToLong(File::length).sum());
  }

  /** Fills the disk, so that this many bytes are left above the reserve. */
  void leaveRoomFor(long bytes) {
    otherBytes += freeBytes() - RESERVE_BYTES - bytes;
  }

  String log() {
    return output.toString(UTF_8);
  }
}
