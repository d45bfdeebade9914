package io.lockstep.frontend.connection;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The method, target and headers of an HTTP/2 request. */
final class Http2Head {
  /** HTTP/2 counts this many bytes for each header, beside its name and value. */
  private static final int HEADER_OVERHEAD_BYTES = 32;

  private final Http2Headers headers;
  private final int bytes;
  private final long bodyLength;
  private final @Nullable RequestDefect defect;

  /**
   * Checks the head of a request.
   *
   * @param isLast whether the request ended with its head
   */
  Http2Head(Http2Headers headers, boolean isLast, Http2Session.HeadLimit limit) {
    this.headers = headers;
    this.bodyLength = isLast ? 0 : headers.getLong(HttpHeaderNames.CONTENT_LENGTH, -1);
    this.bytes = bytesOf(headers);
    this.defect = check(limit);
  }

  private static int bytesOf(Http2Headers headers) {
    int bytes = 0;
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
    }
    return bytes;
  }

  /** Refuses what the decoder of HTTP/1.1 refuses, such as a line break in a value. */
  private @Nullable RequestDefect check(Http2Session.HeadLimit limit) {
    CharSequence method = headers.method();
    CharSequence path = headers.path();
    if (method == null
        || method.isEmpty()
        || HttpHeaderValidationUtil.validateToken(method) >= 0
        || path == null
        || !isTarget(path)) {
      return RequestDefect.MALFORMED;
    }
    if (path.length() > limit.targetBytesMax()) {
      return RequestDefect.TARGET_TOO_LONG;
    }
    Set<Http2Headers.PseudoHeaderName> seen = EnumSet.noneOf(Http2Headers.PseudoHeaderName.class);
    for (Map.Entry<CharSequence, CharSequence> header : headers) {
      if (!isAllowed(header.getKey(), header.getValue(), seen)) {
        return RequestDefect.MALFORMED;
      }
    }
    return bytes - path.length() > limit.headerBytesMax() ? RequestDefect.HEADERS_TOO_LARGE : null;
  }

  /** RFC 9113, 8.2 and 8.3. */
  private static boolean isAllowed(
      CharSequence name, CharSequence value, Set<Http2Headers.PseudoHeaderName> seen) {
    if (name.isEmpty() || HttpHeaderValidationUtil.validateValidHeaderValue(value) >= 0) {
      return false;
    }
    if (Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(name)) {
      Http2Headers.PseudoHeaderName pseudo = Http2Headers.PseudoHeaderName.getPseudoHeader(name);
      return pseudo != null && pseudo.isRequestOnly() && seen.add(pseudo);
    }
    return HttpHeaderValidationUtil.validateToken(name) < 0
        && lowerCase(name).contentEquals(name)
        && !HttpHeaderValidationUtil.isConnectionHeader(name, true)
        && !HttpHeaderValidationUtil.isTeNotTrailers(name, value);
  }

  private static boolean isTarget(CharSequence path) {
    for (int i = 0; i < path.length(); i++) {
      if (path.charAt(i) <= ' ') {
        return false;
      }
    }
    return !path.isEmpty();
  }

  /** The name of a header as HTTP/2 writes it. */
  static AsciiString lowerCase(CharSequence name) {
    return AsciiString.of(name).toLowerCase();
  }

  int bytes() {
    return bytes;
  }

  @Nullable RequestDefect defect() {
    return defect;
  }

  /** The method; GET if the request is malformed. */
  String method() {
    return defect == RequestDefect.MALFORMED ? "GET" : headers.method().toString();
  }

  /** The path and query; the root if the request is invalid. */
  String uri() {
    return defect == null ? headers.path().toString() : "/";
  }

  @Nullable String authority() {
    CharSequence authority = headers.authority();
    return authority == null ? first(HttpHeaderNames.HOST) : authority.toString();
  }

  @Nullable String first(CharSequence name) {
    CharSequence value = headers.get(lowerCase(name));
    return value == null ? null : value.toString();
  }

  List<String> all(CharSequence name) {
    List<CharSequence> values = headers.getAll(lowerCase(name));
    return values.isEmpty() ? List.of() : values.stream().map(CharSequence::toString).toList();
  }

  long bodyLength() {
    return bodyLength;
  }
}
