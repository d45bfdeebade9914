package io.lockstep.raft.storage;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteWriter;
import io.lockstep.raft.bytes.Bytes;
import io.lockstep.raft.spi.NoSpaceException;
import io.lockstep.raft.storage.DataDirectoryException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * A small file that is replaced as a whole, so that a crash leaves the old or the new contents. Its
 * checksum also covers the kind of the file, so that one file cannot take the place of another.
 */
final class CheckedFile {
  private static final int MAGIC = 0x4C534631;
  private static final int VERSION = 1;
  private static final int BYTES_MAX = 1 << 20;
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");

  private final Path directory;
  private final Path file;
  private final String kind;
  private final Disk disk;
  private final ReserveFile reserve;
  private final boolean secret;

  /**
   * Creates a handle for the file, without accessing the disk.
   *
   * @param kind a label for the type of contents. It is stored in the file, and reading fails if
   *     the stored label differs.
   */
  CheckedFile(Path directory, String name, String kind, Disk disk, ReserveFile reserve) {
    this(directory, directory.resolve(name), kind, disk, reserve, false);
  }

  private CheckedFile(
      Path directory, Path file, String kind, Disk disk, ReserveFile reserve, boolean secret) {
    this.directory = directory;
    this.file = file;
    this.kind = kind;
    this.disk = disk;
    this.reserve = reserve;
    this.secret = secret;
  }

  /** Returns a handle for the same file that writes it with owner-only permissions. */
  CheckedFile keptSecret() {
    return new CheckedFile(directory, file, kind, disk, reserve, true);
  }

  boolean exists() {
    return Files.exists(file);
  }

  /**
   * Reads the contents with {@code decoder}, which must consume all bytes.
   *
   * @throws DataDirectoryException if the file is missing, altered or of a later version
   */
  <T> T read(Function<ByteReader, T> decoder) throws IOException {
    ByteReader contents = new ByteReader(read());
    try {
      T value = decoder.apply(contents);
      contents.end();
      return value;
    } catch (ByteReader.Malformed | IllegalArgumentException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  /** As {@link #read(Function)}, for contents that need no decoding. */
  Bytes read() throws IOException {
    byte[] bytes;
    try {
      if (Files.size(file) > BYTES_MAX) {
        throw damaged("too long");
      }
      bytes = disk.withDescriptors(file, () -> Files.readAllBytes(file));
    } catch (NoSuchFileException e) {
      throw damaged("missing");
    }
    try {
      return decode(bytes);
    } catch (ByteReader.Malformed e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  private Bytes decode(byte[] bytes) throws DataDirectoryException {
    ByteReader reader = new ByteReader(bytes, 0, bytes.length);
    if (reader.i32() != MAGIC || reader.i32() != checksum(bytes)) {
      throw damaged("the checksum is wrong");
    }
    if (!reader.text().equals(kind)) {
      throw damaged("it has another file's contents");
    }
    int version = reader.i32();
    if (version != VERSION) {
      throw new DataDirectoryException(
          Reason.FOREIGN, file, "version " + version + "; this program reads version " + VERSION);
    }
    Bytes contents = reader.bytes();
    reader.end();
    return contents;
  }

  private DataDirectoryException damaged(String what) {
    if (secret) {
      return new DataDirectoryException(Reason.DAMAGED, file, what);
    }
    return new DataDirectoryException(
        Reason.DAMAGED,
        file,
        what
            + ". Without this file the node could contradict its earlier votes or acknowledgements,"
            + " so it does not start; if the other members are a majority, replace this member"
            + " with one that has an empty data directory");
  }

  /**
   * Replaces the contents. When this returns, the new contents survive a power cut.
   *
   * @throws NoSpaceException if the disk is full and freeing the reserve did not help; the old
   *     contents are still there, and the write may be tried again
   */
  void write(Bytes contents) throws IOException {
    byte[] bytes = encode(contents);
    if (!tryReplace(bytes) && !(reserve.release() && tryReplace(bytes))) {
      throw new NoSpaceException("no space for " + file);
    }
    disk.forceDirectory(directory);
    reserve.hold();
  }

  /** Deletes the file durably. */
  void delete() throws IOException {
    Files.deleteIfExists(file);
    disk.forceDirectory(directory);
  }

  /**
   * Tries to replace the contents. Returns false, and leaves the old contents, if there is no
   * space.
   */
  private boolean tryReplace(byte[] bytes) throws IOException {
    Path next = directory.resolve(file.getFileName() + ".new");
    try {
      if (secret) {
        // An existing file could have other permissions.
        Files.deleteIfExists(next);
        disk.withDescriptors(
            next, () -> Files.createFile(next, PosixFilePermissions.asFileAttribute(OWNER_ONLY)));
      }
      disk.writeForced(next, bytes);
      // On a copy-on-write file system the rename needs space too.
      disk.rename(next, file);
      return true;
    } catch (IOException e) {
      if (!(disk.classified(directory, e) instanceof NoSpaceException)) {
        throw e;
      }
      Files.deleteIfExists(next);
      return false;
    }
  }

  private byte[] encode(Bytes contents) {
    ByteWriter writer = new ByteWriter(64 + contents.length());
    writer.i32(MAGIC).i32(0).text(kind).i32(VERSION).bytes(contents);
    byte[] bytes = writer.toArray();
    return writer.patchI32(4, checksum(bytes)).toArray();
  }

  private static int checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 8, bytes.length - 8);
    return (int) crc.getValue();
  }
}
