package io.lockstep.client.internal;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/** Sends a request once over one route: look-up, connection, request and the response's headers. */
final class Attempt {
  /** The range of {@code Request-Timeout}. */
  private static final long LIMIT_MIN = Duration.ofMillis(100).toNanos();

  private static final long LIMIT_MAX = Duration.ofMinutes(1).toNanos();

  /** The client gives up a little later than the node, so that the node's reason still arrives. */
  private static final long RESPONSE_MARGIN = Duration.ofMillis(100).toNanos();

  /** Linux repeats a lost SYN after 1 s. */
  private static final long CONNECT_MIN = Duration.ofMillis(1200).toNanos();

  private final Api api;
  private final long share;
  private final LongSupplier timeLeft;
  private final Clock clock;
  private Route route;
  private boolean sent;
  private long sentAt;

  /** Prepares an attempt whose limits are in real time. */
  Attempt(Api api, Route route, long share, LongSupplier timeLeft) {
    this(api, route, share, timeLeft, Deadline.REAL_TIME);
  }

  /**
   * Prepares an attempt.
   *
   * @param share the time to get a connection, and again the time for the request, in nanoseconds
   * @param timeLeft the remaining time of the call, which limits both
   * @param clock measures the share; see {@link Deadline}
   */
  Attempt(Api api, Route route, long share, LongSupplier timeLeft, Clock clock) {
    this.api = api;
    this.route = route;
    this.share = Math.max(LIMIT_MIN, Math.min(share, LIMIT_MAX));
    this.timeLeft = timeLeft;
    this.clock = clock;
  }

  /** Returns the route, with its address once that is known. */
  Route route() {
    return route;
  }

  /** Returns whether any byte of the request may have left the client. */
  boolean wasSent() {
    return sent;
  }

  /** Returns the time on the client's clock just before the request left. */
  long sentAt() {
    return sentAt;
  }

  ResponseStream send(Request request, Map<String, String> headers, Credentials.Used credentials)
      throws IOException, InterruptedException {
    return exchange(
        connect(credentials, request.purpose), request, request.target(), headers, credentials);
  }

  /** Sends a request that only a node of this cluster may apply. */
  ResponseStream sendTo(
      String cluster, Request request, Map<String, String> headers, Credentials.Used credentials)
      throws IOException, InterruptedException {
    String target = request.target();
    target += (target.contains("?") ? "&" : "?") + "cluster=" + cluster;
    return exchange(connect(credentials, request.purpose), request, target, headers, credentials);
  }

  /** Notes that the node has applied nothing, so the request counts as not sent. */
  void markRefused() {
    sent = false;
  }

  private ResponseStream exchange(
      Connection connection,
      Request request,
      String target,
      Map<String, String> headers,
      Credentials.Used credentials)
      throws IOException, InterruptedException {
    long left = timeLeft.getAsLong();
    if (left <= 0) {
      api.connections.giveBack(connection);
      throw new SocketTimeoutException("timed out");
    }
    long limit = Math.max(LIMIT_MIN, Math.min(share, left));
    headers.put("Request-Timeout", limit / 1_000_000 + "ms");
    if (credentials.token() != null) {
      headers.put("Authorization", "Bearer " + credentials.token());
    }
    long withWait = Math.min(request.wait.toNanos() + limit, Math.max(limit, left));
    connection.closeAt(Deadline.after(withWait + RESPONSE_MARGIN, clock));
    sentAt = api.settings().clock().nanos();
    sent = true;
    try {
      return new ResponseStream(api, connection, connection.send(request, target, headers));
    } catch (IOException e) {
      throw connection.failed(e);
    }
  }

  private Connection connect(Credentials.Used credentials, Sockets.Purpose purpose)
      throws IOException, InterruptedException {
    Deadline readyBy = Deadline.after(Math.min(share, timeLeft.getAsLong()), clock);
    api.routes.lookUpOnce();
    Endpoint endpoint = route.endpoint();
    endpoint.resolve(() -> Math.min(readyBy.left(), timeLeft.getAsLong()));
    route = route.updated();
    // With more than three routes, the silent ones must leave time for the others.
    long connectLimit = Math.max(CONNECT_MIN, 3 * share / api.routes.count());
    Deadline connectBy = Deadline.after(Math.min(connectLimit, readyBy.left()), clock);
    return api.connections.take(
        route, api.credentials.context(endpoint, credentials), purpose, connectBy, readyBy);
  }
}
