package io.lockstep.cli.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;

/** A short file in {@code /proc} that stays open, so that reading it needs no free descriptor. */
final class ProcFile implements AutoCloseable {
  private static final int BYTES_MAX = 256;

  private final RandomAccessFile file;

  ProcFile(String path) throws IOException {
    file = new RandomAccessFile(path, "r");
  }

  /** The beginning of the present contents. Only one thread may call it. */
  String read() throws IOException {
    byte[] bytes = new byte[BYTES_MAX];
    file.seek(0);
    return new String(bytes, 0, Math.max(0, file.read(bytes)), ISO_8859_1);
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException ignored) {
      // Nothing was written.
    }
  }
}
