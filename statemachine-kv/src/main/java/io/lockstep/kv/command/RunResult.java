package io.lockstep.kv.command;

import io.lockstep.kv.map.Digest;
import io.lockstep.raft.bytes.ByteReader;
import io.lockstep.raft.bytes.ByteReader.Malformed;
import io.lockstep.raft.bytes.ByteWriter;
import java.util.List;
import java.util.Locale;

/**
 * How the work under a grant has ended.
 *
 * @param detail an exit status, the type of an exception, or the reason of a stop; may be empty
 */
public record RunResult(Kind kind, String detail) {
  public static final int DETAIL_MAX = 64;
  public static final RunResult UNKNOWN = new RunResult(Kind.UNKNOWN, "");
  public static final RunResult RUNNING = new RunResult(Kind.RUNNING, "");
  public static final RunResult SUCCESS = new RunResult(Kind.SUCCESS, "");
  public static final RunResult EXPIRED = new RunResult(Kind.EXPIRED, "");
  public static final RunResult FORCED = new RunResult(Kind.FORCED, "");

  /** Marks a wait that its client gave up while it was part of a deadlock. */
  public static final RunResult DEADLOCK = new RunResult(Kind.STOPPED, "deadlock");

  private static final List<Kind> KINDS = List.of(Kind.values());

  /** The order is part of the format. */
  public enum Kind {
    UNKNOWN,
    SUCCESS,
    FAILURE,
    STOPPED,
    EXPIRED,
    FORCED,
    RUNNING;

    /** Whether a client may state it. The cluster finds the others. */
    public boolean isStated() {
      return this == SUCCESS || this == FAILURE || this == STOPPED;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static boolean isValidDetail(String text) {
    return text.length() <= DETAIL_MAX && text.chars().allMatch(c -> c >= ' ' && c <= '~');
  }

  public boolean isKnown() {
    return kind != Kind.UNKNOWN;
  }

  public void write(ByteWriter out) {
    out.u8(Fields.code(KINDS, kind)).text(detail);
  }

  public static RunResult read(ByteReader in) {
    RunResult result = new RunResult(Fields.constant(KINDS, in), FieldCodec.text(in));
    if (!isValidDetail(result.detail) || !(result.kind.isStated() || result.detail.isEmpty())) {
      throw new Malformed("a result has an invalid detail");
    }
    return result;
  }

  public Digest addTo(Digest digest) {
    return digest.add(Fields.code(KINDS, kind)).add(detail);
  }
}
