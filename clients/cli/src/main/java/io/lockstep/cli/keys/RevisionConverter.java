package io.lockstep.cli.keys;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an option that takes only a revision. */
final class RevisionConverter implements ITypeConverter<Long> {
  @Override
  public Long convert(String text) {
    String number = text.strip();
    if (!number.matches("[-+]?\\d{1,18}")) {
      throw new TypeConversionException("it is not a revision: give a number");
    }
    return Long.parseLong(number);
  }
}
