package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest;
import io.lockstep.client.Bytes;
import io.lockstep.client.Condition;
import io.lockstep.client.Json;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A request of the HTTP API and the rule for its retries. The setters change this object.
 *
 * <pre>{@code Request.post("/v1/locks/" + Request.escape(name) + ":acquire").body(json)}</pre>
 */
public final class Request implements ApiRequest {
  /** Names the thing that a request creates, and makes the request that ends it. */
  record Undo(String subject, Function<Response, Request> request) {}

  private static final HexFormat HEX = HexFormat.of().withUpperCase();
  private static final Set<String> OWN_HEADERS =
      Set.of("host", "content-length", "transfer-encoding");

  final String method;
  final Map<String, String> headers = new LinkedHashMap<>();
  final Map<Guard, LeaseTimer> guardedGrants = new HashMap<>();
  private final StringBuilder target;
  byte[] body = new byte[0];
  Retry retry;
  Duration wait = Duration.ZERO;
  @Nullable Duration timeout;
  @Nullable Duration attemptTimeout;
  Duration outageMax = Duration.ZERO;
  @Nullable Function<Duration, Request> withWait;
  @Nullable Undo undo;
  Sockets.Purpose purpose = Sockets.Purpose.CALL;
  boolean afterClose;
  boolean batchable;
  private boolean logged;
  private boolean skipsQueue;

  private Request(String method, String path, Retry retry) {
    if (!path.startsWith("/") || !isWord(path, '#')) {
      throw new IllegalArgumentException(
          "The path is not valid. Begin it with a slash, and escape the names in it.");
    }
    this.method = method;
    this.target = new StringBuilder(path);
    this.retry = retry;
  }

  /** Returns a GET. The names in the path must be {@linkplain #escape escaped}. */
  public static Request get(String path) {
    return new Request("GET", path, Retry.READ);
  }

  /** Returns a POST. */
  public static Request post(String path) {
    return new Request("POST", path, Retry.KEYED);
  }

  /** Returns a PUT. */
  public static Request put(String path) {
    return new Request("PUT", path, Retry.KEYED);
  }

  /** Returns a DELETE. */
  public static Request delete(String path) {
    return new Request("DELETE", path, Retry.KEYED);
  }

  /** Returns a request without a key whose retries wait only for the rest of this time. */
  static Request waiting(Duration wait, Function<Duration, Request> withWait) {
    Request request = withWait.apply(wait).waits(wait);
    request.withWait = rest -> withWait.apply(rest).waits(rest);
    return request;
  }

  @Override
  public Request query(String name, @Nullable Object value) {
    if (value == null) {
      return this;
    }
    String text;
    if (value instanceof byte[] bytes) {
      text = Base64.getUrlEncoder().encodeToString(bytes);
    } else {
      text = value instanceof Duration duration ? duration(duration) : value.toString();
    }
    target.append(target.indexOf("?") < 0 ? '?' : '&').append(escape(name));
    target.append('=').append(escape(text));
    return this;
  }

  @Override
  public Request header(String name, String value) {
    if (!isWord(name, ':') || OWN_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
      throw new IllegalArgumentException(
          "The name of the header is not valid, or the client sets this header. Omit it.");
    }
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if ((c < ' ' && c != '\t') || c == 0x7f || c > 0xff) {
        throw new IllegalArgumentException(
            "The value of " + name + " has a character that HTTP does not allow. Use ASCII.");
      }
    }
    String earlier = headers.get(name);
    headers.put(name, earlier == null ? value : earlier + ", " + value);
    return this;
  }

  @Override
  public Request body(Json json) {
    headers.put("Content-Type", "application/json");
    return body(json.toBytes());
  }

  @Override
  public Request body(byte[] bytes) {
    this.body = bytes;
    return this;
  }

  @Override
  public Request retry(Retry retry) {
    this.retry = Objects.requireNonNull(retry, "retry");
    return this;
  }

  @Override
  public Request waits(Duration wait) {
    this.wait = wait;
    return this;
  }

  @Override
  public Request timeout(Duration timeout) {
    this.timeout = timeout;
    return this;
  }

  @Override
  public Request attemptTimeout(Duration timeout) {
    this.attemptTimeout = timeout;
    return this;
  }

  /** Lets the client retry for this long, even beyond the timeout. */
  Request outlastsOutage(Duration time) {
    this.outageMax = time;
    return this;
  }

  /** Lets the client undo this request in the background if the caller gets no outcome. */
  Request undoIfUnknown(String subject, Function<Response, Request> opposite) {
    this.undo = new Undo(subject, opposite);
    return this;
  }

  /** Marks a GET that goes through the log, as a write does. */
  Request throughLog() {
    this.logged = true;
    return this;
  }

  /** etcd also serves these routes, so their responses lack the headers and codes of a node. */
  boolean isOfEtcd() {
    return target.lastIndexOf("/v3/", 0) == 0;
  }

  /** The outcome of these matters, so the client checks the body of their responses. */
  boolean isWriteOfEtcd() {
    return route().matches("POST /v3/kv/(put|txn|deleterange)");
  }

  /** Returns whether a follower would forward the request to the leader. */
  boolean needsLeader() {
    return logged || (retry != Retry.READ && !method.equals("GET"));
  }

  /** Returns whether this write accepts the parameter {@code cluster}, and does not have it. */
  boolean mayDemandCluster() {
    return needsLeader() && target.lastIndexOf("/v1/", 0) == 0 && !hasParameter("cluster");
  }

  /** Like {@link #asRelease}, and lets the client send the request also after it is closed. */
  Request asCleanup() {
    this.afterClose = true;
    return purpose == Sockets.Purpose.CLEANUP ? this : asRelease();
  }

  /** Like {@link #asCleanup}, but leaves the renewals their connection. */
  Request asOwnCleanup() {
    this.purpose = Sockets.Purpose.CLEANUP;
    return asCleanup();
  }

  /** Lets the request use the reserve for releases. */
  Request asRelease() {
    this.purpose = Sockets.Purpose.RELEASE;
    return this;
  }

  /** Lets the request use the reserve for renewals. */
  Request asRenewal(boolean alsoAfterClose) {
    this.purpose = Sockets.Purpose.RENEWAL;
    this.afterClose = alsoAfterClose;
    return this;
  }

  /** Lets the request travel in a batch. Its route must be one that a batch carries. */
  Request batchable() {
    this.batchable = true;
    return this;
  }

  /** Marks a rare request whose delay by the program's calls would look like an outage. */
  Request skippingQueue() {
    this.skipsQueue = true;
    return this;
  }

  /** Returns whether the request counts against the limit of {@link ConnectionSlots}. */
  boolean needsSlot() {
    return wait.compareTo(LongPolls.SHORT) <= 0
        && purpose != Sockets.Purpose.RENEWAL
        && !skipsQueue;
  }

  /** Returns the length of the target, the headers and the body. */
  int size() {
    int size = target.length() + body.length;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      size += header.getKey().length() + header.getValue().length();
    }
    return size;
  }

  @Override
  public Request conditions(Condition... conditions) {
    return RequestOption.addAll(this, conditions);
  }

  private static boolean isWord(String text, char forbidden) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c <= ' ' || c > '~' || c == forbidden) {
        return false;
      }
    }
    return !text.isEmpty();
  }

  String target() {
    return target.toString();
  }

  /** Returns the method and the path without the query, such as {@code GET /v1/kv/a}. */
  String route() {
    int query = target.indexOf("?");
    return method + " " + (query < 0 ? target : target.substring(0, query));
  }

  boolean hasParameter(String name) {
    return target().matches("[^?]*\\?(.*&)?" + name + "([=&].*)?");
  }

  /** Escapes a name for a path, a query or a header such as {@code If-Lock}. */
  public static String escape(String name) {
    // Proxies resolve the segments "." and "..", so a name with a segment like these has no
    // slashes.
    boolean keepSlashes = !name.startsWith(".") && !name.contains("/.");
    boolean keepDots = !name.equals(".") && !name.equals("..");
    StringBuilder escaped = new StringBuilder();
    for (byte b : Bytes.of(name).toArray()) {
      boolean plain = b > 0 && (Character.isLetterOrDigit(b) || b == '-' || b == '_' || b == '~');
      if (plain || (b == '/' && keepSlashes) || (b == '.' && keepDots)) {
        escaped.append((char) b);
      } else {
        escaped.append('%').append(HEX.toHexDigits(b));
      }
    }
    return escaped.toString();
  }

  /** Formats a duration for the API. */
  public static String duration(Duration duration) {
    return duration.toMillis() + "ms";
  }
}
