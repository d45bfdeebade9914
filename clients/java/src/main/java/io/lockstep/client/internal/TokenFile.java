package io.lockstep.client.internal;

import io.lockstep.client.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a file that holds a token, or the response of the HTTP API that created it. */
final class TokenFile {
  private static final int BYTES_MAX = 64 << 10;

  private TokenFile() {}

  /** Throws IllegalArgumentException. Its message names the file, and never quotes the content. */
  static String read(Path file) {
    String text = text(file).replace("\uFEFF", "").strip();
    if (text.startsWith("{")) {
      try {
        Json token = Json.parse(text).get("token");
        text = token.isText() ? token.asText() : "";
      } catch (IllegalArgumentException notJson) {
        text = "";
      }
    }
    if (text.isEmpty()) {
      throw new IllegalArgumentException(
          file + " holds no auth token. Create one with 'lockstep token create USER --out FILE'.");
    }
    return text;
  }

  private static String text(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw invalid(file, "does not exist. Check the path.");
    } catch (AccessDeniedException e) {
      throw invalid(file, "is not readable. Check its owner and mode.");
    } catch (IOException e) {
      throw invalid(file, "cannot be read (" + e.getMessage() + "). Check the path.");
    }
    if (bytes.length > BYTES_MAX) {
      throw invalid(file, "has more than 64 KiB. Check that it is the right file.");
    }
    String text = new String(bytes, StandardCharsets.UTF_8);
    if (text.contains("\0") || text.contains("\uFFFD")) {
      throw invalid(file, "is not text in UTF-8. Save it as UTF-8.");
    }
    return text;
  }

  private static IllegalArgumentException invalid(Path file, String fault) {
    return new IllegalArgumentException("The auth token file " + file + " " + fault);
  }
}
