package io.lockstep.client.internal;

import io.lockstep.client.ApiRequest.Retry;
import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import io.lockstep.client.internal.ConnectionSlots.Priority;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request with all its attempts. Its timeout counts from its creation. A call runs once, on one
 * thread, and makes one attempt at a time.
 */
final class Call {
  private static final long MILLISECOND = 1_000_000;

  /** The cluster keeps a stored answer for at least this long. */
  private static final long KEYED_MAX = Duration.ofMinutes(1).toNanos();

  /** A retry with a key gets these statuses only as the stored answer to the first attempt. */
  private static final Set<Integer> STORED_REFUSALS = Set.of(404, 409, 410, 412, 423);

  private static final Set<Integer> TEMPORARY_STATUSES = Set.of(408, 502, 503, 504);

  @FunctionalInterface
  private interface Reader<T> {
    T read(ResponseStream stream, long sentAt) throws IOException, InterruptedException;
  }

  private final Api api;
  private final Request request;
  private final Clock clock;
  private final Map<String, String> headers;
  private final Failures failures = new Failures();
  private final Authentication authentication;
  private final ClusterGuard clusters;

  /** The time for one attempt, without the wait for a grant. */
  private final long share;

  /** The ends of the timeout, of the outage that the call tolerates, and of its wait. */
  private final long timeoutEnd;

  private final long outageEnd;
  private final long waitEnd;

  /** Keeps an extended call within {@link #KEYED_MAX}. */
  private final TimeoutExtension extension;

  /**
   * When the call fails. It moves only while {@link #maybeApplied} is false, so that a retry comes
   * while the cluster still has the stored answer.
   */
  private volatile long end;

  /** The route of the present attempt. After an attempt, the one that the attempt used. */
  private Route route;

  /** Whether the call waits for new credentials after a 401, as a wait or a watch does. */
  private boolean patient;

  private boolean started;

  /** Whether an attempt has begun. Each later one asks only for the rest of the wait. */
  private boolean retrying;

  /** The refusals by a limit on the rate. Each doubles the jitter of the next pause. */
  private int rateRefusals;

  /**
   * Whether the cluster may have applied an attempt. It never becomes false again. From then on,
   * only a stored answer can report "not applied" for a write, and {@link #mayRepeat} limits
   * retries.
   */
  private boolean maybeApplied;

  /** Whether an interrupt ends the call. Set before the call starts. */
  private boolean interruptible = true;

  /**
   * Null for a renewal, a wait or a stream. The call keeps its slot through a failover, so that the
   * next call in the queue starts at the node that works.
   */
  private ConnectionSlots.@Nullable Slot slot;

  /** Whether the latest attempt failed because the client had no socket or no slot for it. */
  private boolean lacksSocket;

  /** Never becomes false again. The present attempt may still finish. */
  private volatile boolean cancelled;

  Call(Api api, Request request) {
    Settings settings = api.settings();
    settings.refuseDuringTest();
    long timeout = (request.timeout == null ? settings.timeout() : request.timeout).toNanos();
    long total = timeout + request.wait.toNanos();
    this.api = api;
    this.request = request;
    this.clock = settings.clock();
    this.share = request.attemptTimeout == null ? timeout / 3 : request.attemptTimeout.toNanos();
    this.timeoutEnd = clock.nanos() + total;
    this.outageEnd = clock.nanos() + request.outageMax.toNanos();
    this.end = nextEnd();
    // The limit of a renewal comes from its lease, which expires in real time.
    long extensionMax = request.purpose == Sockets.Purpose.RENEWAL ? 0 : KEYED_MAX - total;
    this.extension = new TimeoutExtension(settings.resources(), extensionMax);
    this.headers = new LinkedHashMap<>(request.headers);
    api.mover.announce(headers);
    this.route = api.routes.current();
    this.waitEnd = clock.nanos() + request.wait.toNanos();
    this.patient = !request.wait.isZero() || !request.outageMax.isZero();
    this.authentication = new Authentication(api, share, this::timeLeft);
    this.clusters = new ClusterGuard(api, this::timeLeft);
  }

  /** The end of the call if the cluster may apply the next attempt. */
  private long nextEnd() {
    long now = clock.nanos();
    long left = timeoutEnd - now;
    left = request.retry == Retry.KEYED ? Math.min(left, KEYED_MAX) : left;
    return now + Math.max(left, outageEnd - now);
  }

  private void moveEnd() {
    if (!maybeApplied) {
      end = nextEnd();
    }
  }

  /** Makes the call, and continues it after an interrupt, which stays set. */
  Response responseUninterruptibly() {
    interruptible = false;
    try {
      return response();
    } catch (InterruptedException e) {
      throw new AssertionError("the call handles its interrupts", e);
    }
  }

  Response response() throws InterruptedException {
    extension.watchThread();
    if (request.needsSlot()) {
      boolean isCall = request.purpose == Sockets.Purpose.CALL;
      slot = api.connections.slots.claim(isCall ? Priority.CALL : Priority.RELEASE);
    }
    if (request.retry != Retry.KEYED) {
      return run(this::readSuccess);
    }
    IdempotencyKeys.Key key = api.keys.take();
    headers.put("Idempotency-Key", key.header());
    Request.Undo undo = request.undo;
    if (undo != null) {
      return responseOrUndo(key, undo);
    }
    try {
      return run(this::readSuccess);
    } finally {
      api.keys.finish(key);
    }
  }

  /** After an unknown outcome the clean-up keeps the key, so its session is not used again. */
  private Response responseOrUndo(IdempotencyKeys.Key key, Request.Undo undo)
      throws InterruptedException {
    boolean known = false;
    api.cleanups.beginCall();
    try {
      Response response = run(this::readSuccess);
      known = true;
      return response;
    } catch (LockstepException e) {
      known = e.outcome() != Outcome.UNKNOWN;
      throw e;
    } finally {
      if (maybeApplied && !known) {
        api.cleanups.releaseInBackground(
            undo.subject(),
            new UnknownCreation(request, key.header(), undo),
            "The request has an unknown outcome.");
      } else {
        api.keys.finish(key);
      }
      api.cleanups.endCall();
    }
  }

  ResponseStream stream() throws InterruptedException {
    extension.watchThread();
    patient = true;
    return run(this::beginStream);
  }

  /** Prevents further attempts. Any thread may call this. */
  void cancel() {
    cancelled = true;
  }

  /** Returns the outcome of the attempts so far. */
  Outcome outcome() {
    return maybeApplied && request.retry != Retry.READ ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
  }

  private <T> T run(Reader<T> reader) throws InterruptedException {
    assert !started : "a call runs once";
    started = true;
    long start = System.nanoTime();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return attemptUntilTimeout(reader);
        } catch (InterruptedException e) {
          if (interruptible) {
            throw e;
          }
          interrupted = true;
        }
      }
    } catch (LockstepException e) {
      assert outcome() != Outcome.UNKNOWN || e.outcome() != Outcome.NOT_APPLIED || isStored(e)
          : "a failure denies no attempt that may be applied: " + e;
      throw e;
    } finally {
      freeSlot();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
      if (request.wait.isZero()) {
        api.counters.calls.increment();
        api.counters.callNanos.add(System.nanoTime() - start);
      }
    }
  }

  private <T> T attemptUntilTimeout(Reader<T> reader) throws InterruptedException {
    boolean isRenewal = request.purpose == Sockets.Purpose.RENEWAL;
    route = api.routeFor(request);
    for (int round = 1; ; round++) {
      for (int attempts = 0; attempts < api.routes.count(); attempts++) {
        T result = callRoute(reader);
        if (result != null) {
          return result;
        }
        if (isStopped()) {
          throw failure();
        }
        api.counters.failedAttempts.increment();
        if (lacksSocket && mayRepeat()) {
          break; // The node is not at fault, and renewals have their connection to it.
        }
        if (isRenewal) {
          api.routes.clearRenewalRoute(route);
        }
        api.leader.forget(route);
        route = api.routes.failOver(route, failures.reason(route));
        if (!mayRepeat()) {
          throw failure();
        }
      }
      if (request.retry == Retry.NEVER || (failures.allUntrusted() && !authentication.renew())) {
        throw failure();
      }
      pause(Math.min(backoff(round), timeLeft()));
    }
  }

  /** Whether another attempt is safe: a request without a key must not take effect twice. */
  private boolean mayRepeat() {
    return !maybeApplied || (request.retry != Retry.NEVER && request.retry != Retry.AT_MOST_ONCE);
  }

  /** Returns the pause after a round. A long one leaves time for a last round. */
  private long backoff(int round) {
    long limit = Math.min(1000, 25L << Math.min(round, 6)) * MILLISECOND;
    long own = ThreadLocalRandom.current().nextLong(limit / 2, limit);
    if (request.purpose != Sockets.Purpose.CALL) {
      return own;
    }
    long room = Math.max(1000 * MILLISECOND, timeLeft() - 500 * MILLISECOND);
    return Math.max(own, Math.min(api.outage.nextPause(), room));
  }

  /** Renewals and releases end no outage, because an overloaded node may serve nothing else. */
  private void served(Route by) {
    api.routes.responded(by);
    if (request.purpose == Sockets.Purpose.CALL) {
      api.outage.end();
    }
  }

  /** Returns the result from the present route, or null if another route may give it. */
  private <T> @Nullable T callRoute(Reader<T> reader) throws InterruptedException {
    while (true) {
      Credentials.Used used = prepare();
      try {
        return attempt(used, reader);
      } catch (LockstepException problem) {
        if (problem.response().isEmpty()) {
          throw outcome() == Outcome.UNKNOWN ? Failures.withOutcome(problem, outcome()) : problem;
        }
        maybeApplied |= problem.outcome() == Outcome.UNKNOWN;
        if (problem.status() == 401 && mayRepeat() && replaceCredentials()) {
          continue;
        } else if (!isTemporary(problem)) {
          throw refusal(problem);
        }
        failures.add(route, problem);
        if (problem.status() == 504) {
          extension.allowForSlowNode();
        }
        if (!problem.code().equals(Failures.RATE_LIMITED) || !mayRepeat()) {
          return null;
        }
        awaitRate(problem);
      }
    }
  }

  private boolean replaceCredentials() throws InterruptedException {
    freeSlot();
    return authentication.replaceRefused(patient);
  }

  /** Returns null if no complete response arrived, and throws the problem of an error response. */
  private <T> @Nullable T attempt(Credentials.Used used, Reader<T> reader)
      throws InterruptedException {
    assert mayRepeat() : "a request that may be applied is not repeated without a key";
    Clock unextended = () -> System.nanoTime() - extension.nanos();
    Attempt attempt = new Attempt(api, route, share, this::timeLeft, unextended, slot);
    if (request.batchable && !retrying) {
      attempt.allowBatch(); // A retry goes alone, because the batch may be what fails.
    }
    long began = System.nanoTime();
    int moves = api.mover.moves();
    lacksSocket = false;
    try {
      ResponseStream stream = clusters.send(attempt, withRemainingWait(), headers, used);
      if (stream.status() < 300 || STORED_REFUSALS.contains(stream.status())) {
        api.credentials.accepted(used);
        if (request.needsLeader()) {
          api.leader.observe(stream);
        }
      }
      if (stream.status() >= 300 || stream.status() < 200) {
        Response error = readAll(stream, attempt.sentAt());
        throw request.isOfEtcd() ? Problems.ofEtcd(request, error) : Problems.toException(error);
      }
      T result = reader.read(stream, attempt.sentAt());
      served(attempt.route());
      if (result instanceof Response && moves == api.mover.moves()) {
        api.routes.setRenewalRoute(attempt.route());
      }
      api.mover.observe(stream);
      return result;
    } catch (ConnectionSlots.NoneFree e) {
      lacksSocket = true;
      return null;
    } catch (IOException e) {
      maybeApplied |= attempt.wasSent();
      lacksSocket = e instanceof Sockets.Exhausted;
      failures.add(attempt.route(), e);
      if (e instanceof SocketTimeoutException) {
        extension.allowForSlowNode();
      }
      if (e instanceof SocketTimeoutException
          || (attempt.wasSent()
              && !(e instanceof ForeignResponse || e instanceof ClusterGuard.Replaced))) {
        api.connections.closeStale(began, request.purpose);
      }
      return null;
    } catch (InterruptedException e) {
      maybeApplied |= attempt.wasSent();
      throw e;
    } finally {
      route = attempt.route();
    }
  }

  /** Only the status tells whether an error without a problem document is temporary. */
  private static boolean isTemporary(LockstepException problem) {
    return problem.code().equals("bad-response")
        ? TEMPORARY_STATUSES.contains(problem.status())
        : Failures.isTemporary(problem);
  }

  /** Checks that the call may make another attempt, and returns the credentials for it. */
  private Credentials.Used prepare() throws InterruptedException {
    moveEnd();
    if (!isStopped() && Thread.interrupted()) {
      throw new InterruptedException();
    } else if (timeLeft() <= 0) {
      throw failure();
    }
    try {
      return authentication.next();
    } catch (LockstepException e) {
      throw isStopped() ? failure() : e;
    }
  }

  private Request withRemainingWait() {
    Function<Duration, Request> shorter = retrying ? request.withWait : null;
    retrying = true;
    return shorter == null
        ? request
        : shorter.apply(Duration.ofNanos(Math.max(0, waitEnd - clock.nanos())));
  }

  /** Stays at the node: each node counts its own requests, so a change would evade the limit. */
  private void awaitRate(LockstepException problem) throws InterruptedException {
    long spread = ThreadLocalRandom.current().nextLong(10L << Math.min(rateRefusals++, 6));
    long pause = (problem.problem().number("retry_after_ms", 0) + spread) * MILLISECOND;
    moveEnd();
    // An attempt without time for its response would turn a refusal into an unknown outcome.
    if (timeLeft() <= pause + Math.min(pause, 1000 * MILLISECOND)) {
      throw failure();
    }
    pause(pause);
  }

  private void freeSlot() {
    if (slot != null) {
      slot.close();
    }
  }

  private void pause(long nanos) throws InterruptedException {
    freeSlot();
    if (request.afterClose) {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } else {
      api.pause(Duration.ofNanos(nanos));
    }
  }

  private long timeLeft() {
    if (isStopped()) {
      return 0;
    }
    long added = extension.nanos();
    long now = clock.nanos();
    return added == 0 ? end - now : Math.max(end - now, timeoutEnd + added - now);
  }

  private boolean isStopped() {
    return cancelled || (api.isClosed() && !request.afterClose);
  }

  private Response readSuccess(ResponseStream stream, long sentAt)
      throws IOException, InterruptedException {
    Response response = readAll(stream, sentAt);
    return request.isOfEtcd()
        ? ForeignResponse.requireOfEtcd(request, response)
        : ForeignResponse.requireSuccess(response);
  }

  private ResponseStream beginStream(ResponseStream stream, long sentAt) throws ForeignResponse {
    if (!request.isOfEtcd()) {
      ForeignResponse.requireStream(stream, sentAt);
    }
    return stream.withoutDeadline();
  }

  private static Response readAll(ResponseStream stream, long sentAt)
      throws IOException, InterruptedException {
    try (stream) {
      return new Response(stream, stream.readAll(), sentAt);
    }
  }

  private LockstepException refusal(LockstepException problem) {
    served(route);
    Guard.reportRefusal(request.guardedGrants, problem);
    return (isStored(problem) && !clusters.spansClusters()) || problem.outcome() == Outcome.APPLIED
        ? problem
        : Failures.withOutcome(problem, outcome());
  }

  private boolean isStored(LockstepException problem) {
    return request.retry == Retry.KEYED && STORED_REFUSALS.contains(problem.status());
  }

  private LockstepException failure() {
    if (isStopped()) {
      return Api.closedError(outcome());
    }
    api.counters.failedCalls.increment();
    return failures.toException(outcome(), route);
  }
}
