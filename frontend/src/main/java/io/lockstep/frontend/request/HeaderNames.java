package io.lockstep.frontend.request;

import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.stream.Stream;

/** The names of headers, and constant header values. */
public final class HeaderNames {
  public static final CharSequence REVISION = HttpHeaders.createOptimized("Lockstep-Revision");
  public static final CharSequence LEADER = HttpHeaders.createOptimized("Lockstep-Leader");
  public static final CharSequence NODE = HttpHeaders.createOptimized("Lockstep-Node");
  public static final CharSequence CLUSTER = HttpHeaders.createOptimized("Lockstep-Cluster");
  public static final CharSequence EPOCH = HttpHeaders.createOptimized("Lockstep-Epoch");
  public static final CharSequence STALENESS = HttpHeaders.createOptimized("Lockstep-Staleness-Ms");
  public static final CharSequence CONSISTENCY =
      HttpHeaders.createOptimized("Lockstep-Consistency");
  public static final CharSequence REQUEST_ID = HttpHeaders.createOptimized("Request-Id");
  public static final CharSequence TRACE_PARENT = HttpHeaders.createOptimized("traceparent");
  public static final CharSequence SERVER_TIMING = HttpHeaders.createOptimized("Server-Timing");
  public static final CharSequence REQUEST_TIMEOUT = HttpHeaders.createOptimized("Request-Timeout");
  public static final CharSequence IDEMPOTENCY_KEY = HttpHeaders.createOptimized("Idempotency-Key");
  public static final CharSequence IDEMPOTENCY_REPLAYED =
      HttpHeaders.createOptimized("Idempotency-Replayed");
  public static final CharSequence LAST_EVENT_ID = HttpHeaders.createOptimized("Last-Event-ID");
  public static final CharSequence SEC_FETCH_SITE = HttpHeaders.createOptimized("Sec-Fetch-Site");

  /** A request with one of these headers has come through a proxy. */
  public static final List<CharSequence> OF_PROXIES =
      Stream.of("Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Proto", "X-Real-IP")
          .map(HttpHeaders::createOptimized)
          .toList();

  public static final CharSequence NOSNIFF_NAME =
      HttpHeaders.createOptimized("X-Content-Type-Options");
  public static final CharSequence NOSNIFF = HttpHeaders.createOptimized("nosniff");
  public static final CharSequence CONTENT_POLICY =
      HttpHeaders.createOptimized("Content-Security-Policy");
  public static final CharSequence SANDBOX = HttpHeaders.createOptimized("sandbox");
  public static final CharSequence NO_STORE = HttpHeaders.createOptimized("no-store");
  public static final CharSequence ACCEL_BUFFERING =
      HttpHeaders.createOptimized("X-Accel-Buffering");
  public static final CharSequence NO = HttpHeaders.createOptimized("no");
  public static final CharSequence JSON = HttpHeaders.createOptimized("application/json");
  public static final CharSequence PROBLEM_JSON =
      HttpHeaders.createOptimized("application/problem+json");
  public static final CharSequence NDJSON = HttpHeaders.createOptimized("application/x-ndjson");
  public static final CharSequence EVENT_STREAM = HttpHeaders.createOptimized("text/event-stream");
  public static final CharSequence ACCEPT = HttpHeaders.createOptimized("Accept");

  /**
   * The response headers that a page of another origin may read, in addition to those that browsers
   * always allow.
   */
  public static final CharSequence EXPOSED =
      HttpHeaders.createOptimized(
          "ETag, Location, Allow, Retry-After, Server-Timing, Content-Disposition, Request-Id,"
              + " Idempotency-Replayed, Lockstep-Revision, Lockstep-Leader, Lockstep-Node,"
              + " Lockstep-Cluster, Lockstep-Epoch, Lockstep-Consistency, Lockstep-Staleness-Ms");

  /** A client sends this while it would follow {@link #MOVE}. */
  public static final CharSequence MOVABLE = HttpHeaders.createOptimized("Lockstep-Movable");

  /** Names nodes that have far fewer clients than this one. */
  public static final CharSequence MOVE = HttpHeaders.createOptimized("Lockstep-Move");

  public static final CharSequence TRUE = HttpHeaders.createOptimized("true");

  private HeaderNames() {}
}
