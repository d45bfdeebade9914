package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.Request.Retry;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** One request with all its attempts. */
final class Call {
  private static final long MILLISECOND = 1_000_000;
  private static final long ATTEMPT_MIN = 100 * MILLISECOND;

  /** The cluster keeps a stored response for at least this long, and allows no longer attempt. */
  private static final long MINUTE = 60_000 * MILLISECOND;

  /** A retry with a key gets these statuses only as the stored response to the first attempt. */
  private static final Set<Integer> STORED_REFUSALS = Set.of(404, 409, 410, 412, 423);

  private static final String RATE_LIMITED = "rate-limited";
  private static final String UNTRUSTED = "the client does not trust its certificate";

  @FunctionalInterface
  private interface Reader<T> {
    T read(ResponseStream stream, long sentAt, long deadline)
        throws IOException, InterruptedException;
  }

  private final Api api;
  private final Request request;
  private final Clock clock;
  private final long timeout;
  private final Map<String, String> headers;
  private final Map<String, String> failures = new LinkedHashMap<>();
  private @Nullable ProblemException lastProblem;
  private @Nullable IOException lastFailure;
  private boolean maybeApplied;

  Call(Api api, Request request) {
    Settings settings = api.settings();
    this.api = api;
    this.request = request;
    this.clock = settings.clock();
    this.timeout = (request.timeout == null ? settings.timeout() : request.timeout).toNanos();
    this.headers = new LinkedHashMap<>(request.headers);
    if (settings.token() != null) {
      headers.put("Authorization", "Bearer " + settings.token());
    }
  }

  Response response() throws InterruptedException {
    if (request.retry != Retry.KEYED) {
      return run(Call::readAll);
    }
    IdempotencyKeys.Key key = api.keys.take();
    headers.put("Idempotency-Key", key.header());
    Consumer<Response> undo = request.afterInterrupt;
    boolean finished = true;
    try {
      return run(Call::readAll);
    } catch (InterruptedException e) {
      if (undo != null && maybeApplied) {
        finished = false;
        Threads.daemon("undo", () -> finishAndUndo(key, undo)).start();
      }
      throw e;
    } finally {
      if (finished) {
        api.keys.finish(key);
      }
    }
  }

  private void finishAndUndo(IdempotencyKeys.Key key, Consumer<Response> undo) {
    try {
      undo.accept(run(Call::readAll));
    } catch (InterruptedException | LockstepException ignored) {
      // The request was refused, or its grant expires because nothing renews it.
    } finally {
      api.keys.finish(key);
    }
  }

  ResponseStream stream() throws InterruptedException {
    return run((stream, sentAt, deadline) -> stream);
  }

  /** Returns the outcome of the attempts so far. */
  Outcome outcome() {
    return maybeApplied && request.retry != Retry.READ ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
  }

  private <T> T run(Reader<T> reader) throws InterruptedException {
    long start = System.nanoTime();
    try {
      return attemptUntilTimeout(reader);
    } finally {
      if (request.wait.isZero()) {
        api.counters.calls.increment();
        api.counters.callNanos.add(System.nanoTime() - start);
      }
    }
  }

  private <T> T attemptUntilTimeout(Reader<T> reader) throws InterruptedException {
    List<String> endpoints = api.settings().endpoints();
    long total = timeout + request.wait.toNanos();
    long end = clock.nanos() + (request.retry == Retry.KEYED ? Math.min(total, MINUTE) : total);
    int first = api.currentEndpoint();
    for (int attempts = 1; ; attempts++) {
      String endpoint = endpoints.get((first + attempts - 1) % endpoints.size());
      T result = attemptWithinRate(endpoint, end, reader);
      if (result != null) {
        return result;
      }
      api.counters.failedAttempts.increment();
      api.failOver(endpoint);
      if (request.retry == Retry.NEVER || (request.retry == Retry.AT_MOST_ONCE && maybeApplied)) {
        throw failure();
      }
      if (attempts % endpoints.size() == 0) {
        if (failures.values().stream().allMatch(UNTRUSTED::equals)) {
          throw failure();
        }
        long backoff =
            Math.min(1000, 25L << Math.min(attempts / endpoints.size(), 6)) * MILLISECOND;
        long pause = ThreadLocalRandom.current().nextLong(backoff / 2, backoff);
        api.pause(Duration.ofNanos(Math.min(pause, end - clock.nanos())));
      }
      if (end - clock.nanos() <= 0) {
        throw failure();
      }
    }
  }

  /**
   * Makes an attempt, and repeats it at the same node while the user is over its rate limit. Each
   * node counts its own requests, so a change of nodes would evade the limit.
   */
  private <T> @Nullable T attemptWithinRate(String endpoint, long end, Reader<T> reader)
      throws InterruptedException {
    for (int refusals = 0; ; refusals++) {
      ProblemException earlier = lastProblem;
      T result = attempt(endpoint, end - clock.nanos(), reader);
      ProblemException problem = lastProblem;
      if (problem == null || problem.equals(earlier) || !problem.code().equals(RATE_LIMITED)) {
        return result;
      }
      long spread = ThreadLocalRandom.current().nextLong(10L << Math.min(refusals, 6));
      long pause = (problem.problem().number("retry_after_ms", 0) + spread) * MILLISECOND;
      if (end - clock.nanos() <= pause) {
        throw failure();
      }
      api.pause(Duration.ofNanos(pause));
    }
  }

  /** Returns null if another attempt may succeed. */
  private <T> @Nullable T attempt(String endpoint, long left, Reader<T> reader)
      throws InterruptedException {
    if (api.isClosed()) {
      throw Api.closedError(outcome());
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long share = request.attemptTimeout == null ? timeout / 3 : request.attemptTimeout.toNanos();
    long limit = Math.max(ATTEMPT_MIN, Math.min(Math.min(share, left), MINUTE));
    headers.put("Request-Timeout", limit / MILLISECOND + "ms");
    // The client gives up a little later than the node, so that the node's reason still arrives.
    Duration withWait = request.wait.plusNanos(limit + ATTEMPT_MIN);
    long deadline = System.nanoTime() + withWait.toNanos();
    long sentAt = clock.nanos();
    try {
      ResponseStream stream = api.transport.send(endpoint, request, headers, withWait);
      if (stream.status() < 300) {
        return reader.read(stream, sentAt, deadline);
      }
      refused(endpoint, ProblemException.of(readAll(stream, sentAt, deadline)));
    } catch (IOException e) {
      maybeApplied |= !failedBeforeSending(e);
      lastFailure = e;
      failures.put(endpoint, describe(e));
    } catch (InterruptedException e) {
      maybeApplied = true;
      throw e;
    }
    return null;
  }

  private static Response readAll(ResponseStream stream, long sentAt, long deadline)
      throws IOException, InterruptedException {
    try (stream) {
      return new Response(stream, stream.readAll(deadline), sentAt);
    }
  }

  /** Throws the problem, unless another attempt may succeed. */
  private void refused(String endpoint, ProblemException problem) {
    int status = problem.status();
    maybeApplied |= problem.outcome() == Outcome.UNKNOWN;
    if (isTemporary(problem)) {
      lastProblem = problem;
      failures.put(endpoint, problem.code());
      return;
    }
    boolean stored = request.retry == Retry.KEYED && STORED_REFUSALS.contains(status);
    throw stored || problem.outcome() == Outcome.APPLIED ? problem : problem.withOutcome(outcome());
  }

  /** Returns whether the same request can succeed when the cluster has recovered. */
  static boolean isTemporary(LockstepException error) {
    return error.code().equals("unreachable")
        || error.code().equals("answers-full")
        || error.code().equals(RATE_LIMITED)
        || error.code().equals("too-many-connections")
        || error.status() == 408
        || (error.status() >= 502 && error.status() <= 504);
  }

  private LockstepException failure() {
    if (api.isClosed()) {
      return Api.closedError(outcome());
    }
    api.counters.failedCalls.increment();
    if (lastProblem != null) {
      return lastProblem.withOutcome(outcome());
    }
    StringJoiner tried = new StringJoiner(", ");
    failures.forEach((endpoint, reason) -> tried.add(endpoint + " (" + reason + ")"));
    String remedy =
        failures.containsValue(UNTRUSTED)
            ? "Give the cluster's ca.crt, and use a host name that the node's certificate has."
            : "Check the endpoints, and that the nodes run.";
    String message = "No node responded: " + tried + ". " + remedy;
    return new LockstepException("unreachable", outcome(), 0, message, lastFailure);
  }

  private static boolean failedBeforeSending(IOException failure) {
    return failure instanceof ConnectException
        || failure instanceof HttpConnectTimeoutException
        || causedBy(failure, CertificateException.class);
  }

  private static String describe(IOException failure) {
    if (causedBy(failure, UnresolvedAddressException.class)) {
      return "unknown host";
    } else if (failure instanceof HttpTimeoutException) {
      return "timed out";
    } else if (failure instanceof ConnectException) {
      return "cannot connect";
    } else if (causedBy(failure, CertificateException.class)) {
      return UNTRUSTED;
    } else if (failure instanceof SSLHandshakeException) {
      return "the TLS handshake failed";
    } else if (causedBy(failure, SSLException.class)) {
      return "TLS failed; the node may use plain http";
    }
    return "the connection closed without a complete response";
  }

  private static boolean causedBy(Throwable failure, Class<? extends Exception> type) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (type.isInstance(cause)) {
        return true;
      }
    }
    return false;
  }
}
