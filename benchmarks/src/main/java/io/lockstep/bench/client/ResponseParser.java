package io.lockstep.bench.client;

import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Parses HTTP/1.1 responses with a Content-Length, or in chunks. */
final class ResponseParser {
  private static final String LENGTH = "\r\ncontent-length:";
  private static final String CHUNKED = "\r\ntransfer-encoding: chunked";

  /** Called with each complete response. */
  interface Listener {
    void answered(RawResponse answer);
  }

  /** The body of a response, and the position after it. */
  private record Body(String content, int end) {}

  private final Listener listener;

  /**
   * The bytes that are not parsed yet, one character per byte. A string is much faster to search
   * than a buffer.
   */
  private String pending = "";

  ResponseParser(Listener listener) {
    this.listener = listener;
  }

  /** Adds bytes that arrived, in pieces of any size. */
  void accept(Buffer bytes) {
    String more = new String(bytes.getBytes(), StandardCharsets.ISO_8859_1);
    pending = pending.isEmpty() ? more : pending + more;
    int start = 0;
    while (start < pending.length()) {
      int headEnd = endOfLine(start, "\r\n\r\n");
      if (headEnd < 0) {
        break;
      }
      String head = pending.substring(start, headEnd);
      Body body = body(head, headEnd);
      if (body == null) {
        break;
      }
      start = body.end();
      Buffer content = Buffer.buffer(body.content().getBytes(StandardCharsets.ISO_8859_1));
      listener.answered(new RawResponse(Integer.parseInt(head, 9, 12, 10), head, content));
    }
    pending = pending.substring(start);
  }

  /** The position after the next {@code ending}; -1 if it has not arrived. */
  private int endOfLine(int from, String ending) {
    int at = pending.indexOf(ending, from);
    return at < 0 ? -1 : at + ending.length();
  }

  /** The body that begins at {@code start}; null if it is not complete. */
  private @Nullable Body body(String head, int start) {
    for (int line = 0; line >= 0; line = head.indexOf('\r', line + 1)) {
      if (head.regionMatches(true, line, LENGTH, 0, LENGTH.length())) {
        int from = line + LENGTH.length();
        int end = start + Integer.parseInt(head.substring(from, head.indexOf('\r', from)).trim());
        return end > pending.length() ? null : new Body(pending.substring(start, end), end);
      }
      if (head.regionMatches(true, line, CHUNKED, 0, CHUNKED.length())) {
        return chunks(start);
      }
    }
    throw new IllegalStateException("a response without a length: " + head);
  }

  private @Nullable Body chunks(int start) {
    StringBuilder content = new StringBuilder();
    int at = start;
    while (true) {
      int from = endOfLine(at, "\r\n");
      if (from < 0) {
        return null;
      }
      int size = Integer.parseInt(pending.substring(at, from).trim(), 16);
      if (size == 0) {
        // Trailers may follow, which end with an empty line.
        int end = endOfLine(from - 2, "\r\n\r\n");
        return end < 0 ? null : new Body(content.toString(), end);
      }
      at = from + size + 2;
      if (at > pending.length()) {
        return null;
      }
      content.append(pending, from, from + size);
    }
  }
}
