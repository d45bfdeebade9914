package io.lockstep.cli.data;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option that takes only a revision. It refuses a time of day, such as 0546. */
final class RevisionConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    String number = text.strip();
    if (!number.matches("[-+]?\\d{1,18}")) {
      throw new TypeConversionException("it is not a revision: give a number");
    }
    if (number.startsWith("0") && TimeLikeNumbers.advice(number, 0, Long.MAX_VALUE) != null) {
      throw new TypeConversionException(
          "it looks like a time: give a revision without a leading zero");
    }
    return Long.parseLong(number);
  }
}
