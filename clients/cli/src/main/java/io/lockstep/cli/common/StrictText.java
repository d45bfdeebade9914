package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

/**
 * Decodes UTF-8, and drops a byte-order mark. Other bytes cause a {@link CharacterCodingException},
 * because a replacement would change what a command stores.
 */
public final class StrictText {
  private StrictText() {}

  /** Decodes the content of a file. */
  public static String decode(byte[] bytes) throws CharacterCodingException {
    String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }
}
