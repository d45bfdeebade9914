package io.lockstep.frontend.request;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the header {@code traceparent} (W3C Trace Context, level 1): {@code
 * version-traceid-parentid-flags}, in lower-case hexadecimal digits. An invalid header is ignored.
 */
public final class TraceParent {
  // The positions of the fields in the header's value.
  private static final int TRACE_ID = 3;
  private static final int TRACE_ID_END = 35;
  private static final int PARENT_ID = 36;
  private static final int PARENT_ID_END = 52;
  private static final int FLAGS = 53;
  private static final int LENGTH = 55;

  private TraceParent() {}

  /**
   * The trace id of a request; null for none. Later versions of the header may have more fields. A
   * request with two such headers has no trace id.
   *
   * @param values the values of all headers with this name
   */
  public static @Nullable String traceId(List<String> values) {
    if (values.size() != 1) {
      return null;
    }
    String text = values.getFirst();
    return isValid(text) ? text.substring(TRACE_ID, TRACE_ID_END) : null;
  }

  private static boolean isValid(String text) {
    return text.length() >= LENGTH
        && isHex(text, 0, TRACE_ID - 1)
        && isHex(text, TRACE_ID, TRACE_ID_END)
        && isHex(text, PARENT_ID, PARENT_ID_END)
        && isHex(text, FLAGS, LENGTH)
        && text.charAt(TRACE_ID - 1) == '-'
        && text.charAt(TRACE_ID_END) == '-'
        && text.charAt(PARENT_ID_END) == '-'
        && !consistsOf(text, 0, TRACE_ID - 1, 'f')
        && !consistsOf(text, TRACE_ID, TRACE_ID_END, '0')
        && !consistsOf(text, PARENT_ID, PARENT_ID_END, '0')
        && hasValidEnd(text);
  }

  private static boolean hasValidEnd(String text) {
    boolean versionIsZero = consistsOf(text, 0, TRACE_ID - 1, '0');
    return text.length() == LENGTH || !versionIsZero && text.charAt(LENGTH) == '-';
  }

  private static boolean isHex(String text, int from, int to) {
    for (int i = from; i < to; i++) {
      char c = text.charAt(i);
      if (!(c >= '0' && c <= '9' || c >= 'a' && c <= 'f')) {
        return false;
      }
    }
    return true;
  }

  private static boolean consistsOf(String text, int from, int to, char expected) {
    for (int i = from; i < to; i++) {
      if (text.charAt(i) != expected) {
        return false;
      }
    }
    return true;
  }
}
