package io.lockstep.http.resource;

import io.lockstep.frontend.request.Durations;
import io.lockstep.frontend.request.FieldProblems;
import io.lockstep.frontend.request.JsonBody;
import io.lockstep.frontend.request.Problem;
import io.lockstep.frontend.request.ProblemCode;
import io.lockstep.frontend.request.ProblemException;
import io.lockstep.kv.command.FieldCodec;
import io.lockstep.raft.bytes.Bytes;

/** Reads and checks fields that several kinds of request have. */
public final class BodyFields {
  private static final long WAIT_MILLIS_MAX = 60_000;

  private BodyFields() {}

  /** Reads {@code wait}: how long the client waits for a grant, or for a latch to open. */
  public static long waitMillis(JsonBody json) {
    long waitMillis = json.duration("wait", 0);
    if (waitMillis > WAIT_MILLIS_MAX) {
      throw Durations.outOfRange("wait", 0, WAIT_MILLIS_MAX);
    }
    return waitMillis;
  }

  /** Reads a required string field of 1 to {@code bytesMax} bytes of UTF-8. */
  public static Bytes requiredText(JsonBody json, String name, int bytesMax) {
    String text = json.text(name);
    if (text == null) {
      throw FieldProblems.missing(name);
    }
    Bytes value = Bytes.utf8(text);
    if (value.isEmpty() || value.length() > bytesMax) {
      throw new ProblemException(
          Problem.of(ProblemCode.NOT_ALLOWED, name + " must be 1 to " + bytesMax + " bytes long")
              .with("field", name)
              .with("limit", bytesMax));
    }
    return value;
  }

  /**
   * Returns {@code text}. Refuses the request if {@code text} is longer than the state machine can
   * store.
   */
  public static String checkedText(String name, String text) {
    if (Bytes.utf8(text).length() > FieldCodec.TEXT_BYTES_MAX) {
      throw new ProblemException(
          Problem.of(
                  ProblemCode.NOT_ALLOWED,
                  name + " must be at most " + FieldCodec.TEXT_BYTES_MAX + " bytes long")
              .with("field", name)
              .with("limit", FieldCodec.TEXT_BYTES_MAX));
    }
    return text;
  }
}
