package io.lockstep.frontend.request;

import io.lockstep.raft.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The variable part of a path, such as {@code jobs} in {@code /v1/locks/jobs:acquire}. The methods
 * that decode it throw {@link ProblemException} if its encoding is invalid.
 */
public final class PathParameter {
  private final Target target;
  private final int from;
  private final int end;
  private @Nullable Bytes bytes;

  public PathParameter(Target target, int from, int end) {
    this.target = target;
    this.from = from;
    this.end = end;
  }

  /** Returns this parameter with a value from another part of the request. */
  public PathParameter withValue(Bytes value) {
    PathParameter filled = new PathParameter(target, from, end);
    filled.bytes = value;
    return filled;
  }

  public Bytes bytes() {
    if (bytes == null) {
      bytes = target.bytes(from, end);
    }
    return bytes;
  }

  public String text() {
    return from == end && bytes != null ? bytes.utf8() : target.text(from, end);
  }

  /** The parameter as it was sent. */
  public String raw() {
    return target.path().substring(from, end);
  }

  /** The whole path as it was sent, but without a verb. */
  public String pathWithoutVerb() {
    return target.path().substring(0, end);
  }
}
