package io.lockstep.http.request;

import io.lockstep.kv.command.Level;
import io.lockstep.kv.command.Limits;
import io.lockstep.raft.bytes.Bytes;

/** The error responses for keys, prefixes and names of a wrong length. */
public final class KeyProblems {
  private static final int QUOTED_BYTES_MAX = 100;

  private KeyProblems() {}

  /** The error for a {@code field} that is empty or longer than {@code bytesMax}. */
  public static Problem length(ProblemCode code, String field, Bytes bytes, int bytesMax) {
    return length(code, field, bytes, bytesMax, "");
  }

  private static Problem length(
      ProblemCode code, String field, Bytes bytes, int bytesMax, String remedy) {
    String detail =
        "a %s is 1 to %s bytes long, and %s has %s%s"
            .formatted(field, bytesMax, quoted(bytes), bytes.length(), remedy);
    return Problem.of(code, detail).with("field", field).with("limit", bytesMax);
  }

  /** The error for a key that is too long for a cluster below {@link Level#FOURTH}. */
  public static Problem needsHigherLevel(Bytes key) {
    String remedy =
        ": for keys of up to %s bytes, raise the cluster to level %s with 'lockstep upgrade'"
            .formatted(Limits.KEY_BYTES_MAX, Level.FOURTH);
    return length(ProblemCode.KEY_LENGTH, "key", key, Limits.NAME_BYTES_MAX, remedy);
  }

  private static String quoted(Bytes bytes) {
    Bytes start = bytes.slice(0, Math.min(bytes.length(), QUOTED_BYTES_MAX));
    return bytes.isEmpty() ? "this one" : "'" + Utf8.printable(start.utf8()) + "...'";
  }
}
