package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;

/** The error responses for keys, prefixes and names of a wrong length. */
public final class KeyProblems {
  private static final int QUOTED_BYTES_MAX = 100;

  private KeyProblems() {}

  /** The error for a {@code field} that is empty or longer than {@code bytesMax}. */
  public static Problem length(ProblemCode code, String field, Bytes bytes, int bytesMax) {

    String detail =
        "a %s is 1 to %s bytes long, and %s has %s"
            .formatted(field, bytesMax, quoted(bytes), bytes.length());
    return Problem.of(code, detail).with("field", field).with("limit", bytesMax);
  }

  private static String quoted(Bytes bytes) {
    Bytes start = bytes.slice(0, Math.min(bytes.length(), QUOTED_BYTES_MAX));
    return bytes.isEmpty() ? "this one" : "'" + Utf8.printable(start.utf8()) + "...'";
  }
}
