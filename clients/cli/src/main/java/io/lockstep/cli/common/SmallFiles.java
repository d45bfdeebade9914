package io.lockstep.cli.common;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads small text files, such as settings and tokens. */
public final class SmallFiles {
  private static final int BYTES_MAX = 64 << 10;

  private SmallFiles() {}

  /** Reads a file as {@link StrictText}. */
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
    try {
      return StrictText.decode(bytes);
    } catch (CharacterCodingException e) {
      throw CommandException.usage(file + " has bytes that are not UTF-8: save it as UTF-8");
    }
  }
}
