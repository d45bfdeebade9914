package io.lockstep.ops.config;

import io.lockstep.frontend.request.Sizes;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a size in MiB: {@code 256}, or with its unit, as in {@code 256MB}. */
public final class Mebibytes implements ITypeConverter<Integer> {
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");
  private static final int MEBIBYTE = 1 << 20;
  private static final long BYTES_MAX = 1L << 40;

  @Override
  public Integer convert(String text) {
    String size = text.strip();
    boolean number = NUMBER.matcher(size).matches();
    // Sizes.bytes would report a very long number as malformed, not as too large.
    long bytes = number && size.length() > 9 ? Long.MAX_VALUE : bytes(number ? size + "m" : size);
    if (bytes > BYTES_MAX) {
      throw new TypeConversionException(
          "'" + text + "' is more than 1 TiB: a number without a unit counts MiB, not bytes");
    }
    if (bytes % MEBIBYTE != 0) {
      throw new TypeConversionException("'" + text + "' is not a whole number of MiB");
    }
    return (int) (bytes / MEBIBYTE);
  }

  private static long bytes(String size) {
    try {
      return Sizes.bytes(size);
    } catch (IllegalArgumentException wrong) {
      throw new TypeConversionException(wrong.getMessage());
    }
  }
}
