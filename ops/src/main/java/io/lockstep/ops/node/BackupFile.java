package io.lockstep.ops.node;

import io.lockstep.raft.spi.UnreadableSnapshotException;
import io.lockstep.raft.storage.FileKind;
import io.lockstep.raft.storage.SnapshotDirectory.ReadableFile;
import io.lockstep.raft.storage.SnapshotFiles;
import java.io.EOFException;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** The bytes of a backup, from a file or a pipe. Decompresses gzip. */
final class BackupFile implements ReadableFile {
  private static final int GZIP_BUFFER_BYTES = 64 << 10;
  private static final int QUOTED_CHARS_MAX = 300;

  private final Path path;
  private PushbackInputStream in;

  private BackupFile(Path path) throws IOException {
    this.path = path;
    this.in = new PushbackInputStream(Files.newInputStream(path), FileKind.START_BYTES);
  }

  /** Opens a file. If it does not begin like a backup, the exception says what it holds. */
  static BackupFile open(Path path) throws IOException {
    BackupFile file = new BackupFile(path);
    try {
      file.checkStart();
      return file;
    } catch (IOException failed) {
      file.close();
      throw file.explained(failed);
    }
  }

  private void checkStart() throws IOException {
    String subject = path.toString();
    if (FileKind.of(peek()) == FileKind.GZIP) {
      in =
          new PushbackInputStream(new GZIPInputStream(in, GZIP_BUFFER_BYTES), FileKind.START_BYTES);
      subject = "the decompressed content of " + path;
    }
    byte[] start = peek();
    if (!SnapshotFiles.beginsLikeSnapshot(start)) {
      throw UnreadableSnapshotException.damaged(subject + " is " + describe(start));
    }
  }

  private byte[] peek() throws IOException {
    byte[] start = in.readNBytes(FileKind.START_BYTES);
    in.unread(start);
    return start;
  }

  private static String describe(byte[] start) {
    FileKind kind = FileKind.of(start);
    if (kind != null) {
      return kind.description();
    }
    String text = new String(start, StandardCharsets.UTF_8);
    byte[] letters =
        text.replaceAll("[\\x00\\x{FEFF}\\x{FFFD}]", "").getBytes(StandardCharsets.UTF_8);
    if (SnapshotFiles.beginsLikeSnapshot(letters)) {
      return "a backup that was converted to text, as > in PowerShell does: take it again with"
          + " curl -o FILE";
    }
    if (text.startsWith("HTTP/")) {
      return "an HTTP response with its headers: take the backup again, without -i in curl";
    }
    if (text.matches("[\\P{Cc}\\s]*")) {
      String line = text.strip().replaceAll("[\\s\\p{C}]+", " ");
      return "text and not a backup, perhaps the error of a failed download. It begins: "
          + line.substring(0, Math.min(line.length(), QUOTED_CHARS_MAX));
    }
    return "not a backup of Lockstep, or its first bytes are damaged";
  }

  @Override
  public void read(ByteBuffer target) throws IOException {
    try {
      int count =
          in.readNBytes(
              target.array(), target.arrayOffset() + target.position(), target.remaining());
      target.position(target.position() + count);
    } catch (IOException failed) {
      throw explained(failed);
    }
  }

  /** The exceptions of gzip name neither the file nor gzip. */
  private IOException explained(IOException failed) {
    if (failed instanceof EOFException) {
      return new IOException(path + " is a gzip file that is cut short: copy it again", failed);
    }
    return failed instanceof ZipException
        ? new IOException(path + " is a damaged gzip file: " + failed.getMessage(), failed)
        : failed;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
