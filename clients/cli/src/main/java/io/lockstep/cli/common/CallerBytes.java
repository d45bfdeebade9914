package io.lockstep.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;

/**
 * Keeps the bytes of arguments, variables and paths, which the JVM decodes with the character set
 * of its locale. This class reads them as UTF-8 in every locale. A byte that is not UTF-8 becomes a
 * lone surrogate, as in Python, so that {@link #encode} can restore it.
 */
public final class CallerBytes {
  private static final int ESCAPE = 0xdc00;

  private CallerBytes() {}

  /** Lets an argument have any bytes. Other arguments of the type String must be {@link #text}. */
  public static final class Any implements ITypeConverter<String> {
    @Override
    public String convert(String argument) {
      return argument;
    }
  }

  /** The arguments of this process, given those that the JVM has decoded. */
  public static String[] arguments(String[] decoded) {
    String[] result = new String[decoded.length];
    List<String> all = entries("/proc/self/cmdline");
    int first = all.size() - decoded.length;
    for (int i = 0; i < result.length; i++) {
      // Without /proc, the replacement character is the only trace of a byte that is not UTF-8.
      result[i] = first > 0 ? all.get(first + i) : decoded[i].replace('\ufffd', (char) 0xdcff);
    }
    return result;
  }

  /** The environment of this process. */
  static Map<String, String> environment() {
    Map<String, String> variables = new HashMap<>();
    for (String entry : entries("/proc/self/environ")) {
      int equals = entry.indexOf('=');
      if (equals > 0) {
        variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    return variables.isEmpty() ? System.getenv() : variables;
  }

  private static List<String> entries(String file) {
    try {
      List<String> parts = List.of(decode(Files.readAllBytes(Path.of(file))).split("\0", -1));
      return parts.subList(0, parts.size() - 1);
    } catch (IOException notLinux) {
      return List.of();
    }
  }

  private static String decode(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (ESCAPE | (in.get() & 0xff)));
    }
    return out.flip().toString();
  }

  /** The bytes that the caller gave. */
  public static byte[] encode(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int point : text.codePoints().toArray()) {
      if ((point & ~0xff) == ESCAPE) {
        bytes.write(point);
      } else {
        bytes.writeBytes(Character.toString(point).getBytes(UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  /**
   * Returns an argument as text. One that is not UTF-8 is converted from the character set of the
   * caller's locale. Returns null if that fails too.
   */
  public static @Nullable String text(String argument) {
    if (isUtf8(argument)) {
      return argument;
    }
    try {
      return localeCharset().newDecoder().decode(ByteBuffer.wrap(encode(argument))).toString();
    } catch (CharacterCodingException e) {
      return null;
    }
  }

  /** The bytes of the argument from which {@link #text} has made {@code text}. */
  public static byte[] original(String text) {
    Charset charset = localeCharset();
    if (!charset.equals(UTF_8)) {
      for (String argument : entries("/proc/self/cmdline")) {
        if (text.equals(text(argument))) {
          return encode(argument);
        }
      }
    }
    return text.getBytes(UTF_8);
  }

  /** The launcher names the character set if an argument is not ASCII. */
  private static Charset localeCharset() {
    try {
      return Charset.forName(System.getProperty("lockstep.callerCharset", "UTF-8"));
    } catch (IllegalArgumentException unknown) {
      return UTF_8;
    }
  }

  private static boolean isUtf8(String text) {
    return UTF_8.newEncoder().canEncode(text);
  }

  public static boolean isAscii(String text) {
    return text.length() == text.getBytes(UTF_8).length && isUtf8(text);
  }

  /** The file with the caller's bytes as its name. */
  public static Path path(String text) {
    if (isAscii(text)) {
      return Path.of(text);
    }
    // Only a URI gives Java the bytes of a name without the character set of the locale.
    Path path = Path.of(text.startsWith("/") ? "/" : "");
    for (String name : text.split("/", -1)) {
      if (!name.isEmpty()) {
        String escaped = HexFormat.of().withPrefix("%").formatHex(encode(name));
        path = path.resolve(Path.of(URI.create("file:///" + escaped)).getFileName());
      }
    }
    return path;
  }
}
