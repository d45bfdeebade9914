package io.lockstep.cli.common;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads small text files, such as settings and tokens. */
public final class SmallFiles {
  private static final int BYTES_MAX = 64 << 10;

  private SmallFiles() {}

  /** Reads UTF-8, or UTF-16 with a byte-order mark. The result has no such mark. */
  public static String read(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw CommandException.usage(file + " is a directory: give a file");
    }
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    }
    if (bytes.length > BYTES_MAX) {
      throw CommandException.usage(file + " has more than 64 KiB: check that it is the right file");
    }
    boolean utf16 = bytes.length > 0 && (bytes[0] & 0xfe) == 0xfe;
    String text = new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
