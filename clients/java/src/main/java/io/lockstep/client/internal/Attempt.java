package io.lockstep.client.internal;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sends a request once over one route, alone or in a batch, and waits for the response's head. */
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
  private final ConnectionSlots.@Nullable Slot slot;
  private Route route;
  private boolean mayBatch;
  private boolean sent;
  private long sentAt;

  /** Prepares an attempt whose limits are in real time. */
  Attempt(Api api, Route route, long share, LongSupplier timeLeft) {
    this(api, route, share, timeLeft, Deadline.REAL_TIME, null);
  }

  /**
   * Prepares an attempt.
   *
   * @param share the time to get a connection, and again the time for the request, in nanoseconds
   * @param timeLeft the remaining time of the call, which limits both
   * @param clock measures the share; see {@link Deadline}
   * @param slot what the request needs for a connection of its own, or null if it needs nothing
   */
  Attempt(
      Api api,
      Route route,
      long share,
      LongSupplier timeLeft,
      Clock clock,
      ConnectionSlots.@Nullable Slot slot) {
    this.api = api;
    this.route = route;
    this.share = Math.max(LIMIT_MIN, Math.min(share, LIMIT_MAX));
    this.timeLeft = timeLeft;
    this.clock = clock;
    this.slot = slot;
  }

  /** Lets this attempt share a request with other calls. */
  void allowBatch() {
    mayBatch = true;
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
    return send(request, request.target(), headers, credentials);
  }

  /** Sends a request that only a node of this cluster may apply. */
  ResponseStream sendTo(
      String cluster, Request request, Map<String, String> headers, Credentials.Used credentials)
      throws IOException, InterruptedException {
    String target = request.target();
    target += (target.contains("?") ? "&" : "?") + "cluster=" + cluster;
    return send(request, target, headers, credentials);
  }

  /** Notes that the node has applied nothing, so the request counts as not sent. */
  void markRefused() {
    sent = false;
  }

  private ResponseStream send(
      Request request, String target, Map<String, String> headers, Credentials.Used credentials)
      throws IOException, InterruptedException {
    Batches.Kind kind = batchKind(request, credentials);
    try (Batches.UnderWay alone = kind == null ? null : api.batches.tryAlone(kind)) {
      ResponseStream result =
          kind == null || alone != null ? null : sendInBatch(kind, request, target, headers);
      if (result != null) {
        return result;
      }
      takeSlot(request);
      Connection connection = connect(credentials, request.purpose);
      return exchange(connection, request, target, headers, credentials);
    }
  }

  /** Returns null if no batch may carry the request. */
  private Batches.@Nullable Kind batchKind(Request request, Credentials.Used credentials) {
    // The calls of a batch time out together, so a call without its whole share goes alone.
    if (!mayBatch || timeLeft.getAsLong() < share - RESPONSE_MARGIN / 2) {
      return null;
    }
    route = route.updated();
    Batches.Kind kind =
        new Batches.Kind(route, credentials, request.purpose, request.needsLeader(), share);
    return route.address() != null && api.batches.mayCarry(request, kind) ? kind : null;
  }

  /** Returns null if no node has run the request, so that it must go alone. */
  private @Nullable ResponseStream sendInBatch(
      Batches.Kind kind, Request request, String target, Map<String, String> headers)
      throws IOException, InterruptedException {
    Deadline end = begin(request, headers, timeLeft.getAsLong());
    BatchedCall call = new BatchedCall(request, target, headers, end, timeLeft);
    api.batches.enqueue(kind, call);
    try {
      return call.await(api.settings().clock());
    } finally {
      sent = call.mayHaveRun();
    }
  }

  private void takeSlot(Request request) throws ConnectionSlots.NoneFree, InterruptedException {
    if (slot == null) {
      return;
    }
    if (slot.take(timeLeft)) {
      route = api.routeFor(request); // Other calls may have left a silent node meanwhile.
    }
    // Reads and writes at two nodes would otherwise close each other's connections all the time.
    Route leader = api.leader.orElse(route);
    if (!leader.equals(route) && api.connections.mustCloseOneFor(route.updated())) {
      route = leader;
    }
  }

  /** Sends the request over a connection from {@link #connect}. */
  ResponseStream exchange(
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
    if (credentials.token() != null) {
      headers.put("Authorization", "Bearer " + credentials.token());
    }
    connection.closeAt(begin(request, headers, left));
    sent = true;
    try {
      return new ResponseStream(api, connection, connection.send(request, target, headers));
    } catch (IOException e) {
      throw connection.failed(e);
    }
  }

  /** Gives the request its time limit, and returns the end of the wait for its response. */
  private Deadline begin(Request request, Map<String, String> headers, long left) {
    long limit = Math.max(LIMIT_MIN, Math.min(share, left));
    headers.put("Request-Timeout", limit / 1_000_000 + "ms");
    long withWait = Math.min(request.wait.toNanos() + limit, Math.max(limit, left));
    sentAt = api.settings().clock().nanos();
    return Deadline.after(withWait + RESPONSE_MARGIN, clock);
  }

  /** Returns an idle or a new connection. */
  Connection connect(Credentials.Used credentials, Sockets.Purpose purpose)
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
