package io.lockstep.system.server.overload;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A request that was derived from a {@link BaseRequest}.
 *
 * @param change the difference to the base request, for reports
 * @param pastLimit whether the request exceeds a documented limit, so that it must be refused
 */
record Variant(
    String change,
    boolean pastLimit,
    String method,
    String target,
    List<String> headers,
    byte[] body) {
  /** The documented limit of a body. */
  static final int BODY_BYTES_MAX = 1_536 << 10;

  /** The documented limit of a key. */
  static final int KEY_BYTES_MAX = 8_192;

  /** The documented limit of a name. */
  static final int NAME_BYTES_MAX = 1_024;

  static final String UNCHANGED = "unchanged";

  static Variant of(String method, String target, String body) {
    return new Variant(
        UNCHANGED, false, method, target, List.of(), body.getBytes(StandardCharsets.UTF_8));
  }

  /** Whether the request writes values through etcd's API, which has higher limits. */
  boolean writesLargeValues() {
    return target.matches("/v3/kv/(put|txn)");
  }

  /** The documented limit of this request's body. */
  int bodyBytesMax() {
    return writesLargeValues() ? 2_304 << 10 : BODY_BYTES_MAX;
  }

  Variant withTarget(String description, boolean past, String other) {
    return new Variant(description, past, method, other, headers, body);
  }

  Variant withHeader(String description, boolean past, String header) {
    return new Variant(description, past, method, target, List.of(header), body);
  }

  Variant withBody(String description, boolean past, String other) {
    byte[] bytes = other.getBytes(StandardCharsets.UTF_8);
    return new Variant(
        description, past || bytes.length > bodyBytesMax(), method, target, headers, bytes);
  }

  /** Extends {@code text} to {@code length} bytes. Different numbers give different texts. */
  static String padded(String text, int length, int number) {
    String start = text.startsWith("b64:") ? "b64:" : "";
    String own = text.substring(start.length()) + number;
    return start + own + "x".repeat(Math.max(0, length - own.length()));
  }
}
