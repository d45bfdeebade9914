package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.PushbackReader;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;

/**
 * Decodes UTF-8, or UTF-16 with a byte-order mark. The text has no such mark. Other bytes cause a
 * {@link CharacterCodingException}, because a replacement would change what a command stores.
 */
public final class StrictText {
  private StrictText() {}

  /** Decodes a stream. */
  public static Reader reader(InputStream in) throws IOException {
    PushbackInputStream bytes = new PushbackInputStream(in);
    int firstByte = bytes.read();
    if (firstByte < 0) {
      return Reader.nullReader();
    }
    bytes.unread(firstByte);
    Charset charset = firstByte >= 0xfe ? UTF_16 : UTF_8;
    PushbackReader text = new PushbackReader(new InputStreamReader(bytes, charset.newDecoder()));
    int first = text.read();
    if (first >= 0 && first != '\uFEFF') {
      text.unread(first);
    }
    return text;
  }

  /** Decodes the content of a file. */
  public static String decode(byte[] bytes) throws IOException {
    StringWriter text = new StringWriter();
    reader(new ByteArrayInputStream(bytes)).transferTo(text);
    return text.toString();
  }
}
