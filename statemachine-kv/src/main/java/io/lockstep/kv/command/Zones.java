package io.lockstep.kv.command;

import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import java.util.Locale;
import java.util.regex.Pattern;

/** The names of zones. The empty name stands for no zone. */
public final class Zones {
  /** Describes a valid name, for error messages. */
  public static final String RULE = "at most 63 letters, digits, '.', '-' or '_'";

  private static final Pattern NAME = Pattern.compile("[a-z0-9._-]{0,63}");

  private Zones() {}

  /**
   * Returns the name in lower case and without surrounding blanks. Throws {@link
   * IllegalArgumentException} if it is not valid.
   */
  public static String parse(String text) {
    String name = text.strip().toLowerCase(Locale.ROOT);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("the name of a zone has " + RULE);
    }
    return name;
  }

  /** Reads a name in the form that {@link #parse} returns. */
  public static String read(ByteReader in) {
    String name = FieldCodec.text(in);
    if (!NAME.matcher(name).matches()) {
      throw new Malformed("the name of a zone is not valid");
    }
    return name;
  }
}
