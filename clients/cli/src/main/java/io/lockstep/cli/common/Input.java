package io.lockstep.cli.common;

import io.lockstep.client.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens the input of a command, and knows the sizes that no cluster accepts. */
public final class Input {
  public static final int KEY_BYTES_MAX = 8192;
  public static final int VALUE_BYTES_MAX = 512 * 1024;
  public static final int BODY_BYTES_MAX = 1536 * 1024;

  /** What is wrong with a file of JSON in another encoding, and what to do. */
  public static final String NOT_UTF_8 =
      "bytes that are not UTF-8: save it as UTF-8, or put such bytes into \"key_b64\" and"
          + " \"value_base64\"";

  private Input() {}

  /** Opens a file, or the standard input for {@code -}. */
  public static InputStream open(String file, Invocation invocation) throws IOException {
    if (file.equals("-")) {
      return invocation.in();
    }
    Path path = CallerBytes.path(file);
    if (Files.isDirectory(path)) {
      throw CommandException.usage("'" + file + "' is a directory: give a file");
    }
    return Files.newInputStream(path);
  }

  /** Encodes an argument that may have any bytes, and refuses one that is not text. */
  public static Bytes argument(String argument, String remedy) {
    String text = CallerBytes.text(argument);
    if (text == null) {
      throw CommandException.usage("an argument has bytes that are not UTF-8: " + remedy);
    }
    return Bytes.of(text);
  }

  /** The name of a file in messages. */
  public static String name(String file) {
    return file.equals("-") ? "the standard input" : file;
  }

  /** Reads a whole file, but stops as soon as it exceeds the limit. */
  public static byte[] read(String file, Invocation invocation, int limit) throws IOException {
    try (InputStream in = open(file, invocation)) {
      byte[] bytes = in.readNBytes(limit + 1);
      if (bytes.length > limit) {
        throw CommandException.usage(
            name(file) + " has more than the limit of " + Text.size(limit) + ": split the data");
      }
      return bytes;
    }
  }
}
