package io.lockstep.client.internal;

import io.lockstep.client.LockstepException;
import io.lockstep.client.Outcome;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends requests to a cluster, with retries and failover. A status of 300 or more, like every other
 * failure, becomes a {@link LockstepException}.
 */
public final class Api implements AutoCloseable {
  final Threads threads;
  final Sockets sockets;
  final ConnectionPool connections;
  final Batches batches = new Batches(this);
  final LongPolls grantPolls = new LongPolls(this, 256, 64);
  final LongPolls latchPolls = new LongPolls(this, 128, 0);
  final IdempotencyKeys keys = new IdempotencyKeys();
  final Counters counters = new Counters();
  final KnownCluster cluster = new KnownCluster();

  /** The roles that the program has read without some fields of a newer release. */
  final Set<String> partlyReadRoles = ConcurrentHashMap.newKeySet();

  final Log log;
  final Routes routes;
  final Outage outage;
  final LeaderRoute leader;
  final Mover mover;
  final Credentials credentials;
  final Cleanups cleanups;
  private final Settings settings;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** Throws IllegalArgumentException if the folder of certificates is not usable. */
  public Api(Settings settings) {
    this.settings = settings;
    this.threads = new Threads(settings.resources());
    this.sockets = new Sockets(settings);
    this.connections = new ConnectionPool(sockets, threads.timeouts);
    this.log = new Log(settings.logger(), threads.log);
    this.routes = new Routes(settings, log, threads.tasks);
    this.outage = new Outage(settings.clock());
    this.leader = new LeaderRoute(this);
    this.mover = new Mover(this);
    this.credentials = new Credentials(settings, settings.sslContext(), log, threads.tasks);
    this.cleanups = new Cleanups(this);
  }

  /** Returns the settings. */
  public Settings settings() {
    return settings;
  }

  /** Makes a short call. An interrupt causes the code {@code interrupted} and stays set. */
  public Response call(Request request) {
    Call call = new Call(this, request);
    try {
      return call.response();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LockstepException("interrupted", call.outcome(), 0, "The call was interrupted.", e);
    }
  }

  /** Makes a call that may wait for long. */
  public Response callInterruptibly(Request request) throws InterruptedException {
    return new Call(this, request).response();
  }

  /** Makes a short call, and continues it after an interrupt, which stays set. */
  Response callUninterruptibly(Request request) {
    return new Call(this, request).responseUninterruptibly();
  }

  /**
   * Makes a short call on another thread. Up to 64 run at once, and the others queue. The timeout
   * includes the time in the queue. A cancellation prevents further attempts.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // A cancellation cannot fail.
  public CompletableFuture<Response> callAsync(Request request) {
    Call call = new Call(this, request);
    CompletableFuture<Response> result = new CompletableFuture<>();
    result.whenComplete((response, failure) -> call.cancel());
    if (!threads.calls.tryExecute(() -> complete(result, call))) {
      result.completeExceptionally(Threads.noResources("start a thread"));
    }
    return result;
  }

  private void complete(CompletableFuture<Response> result, Call call) {
    Runnable completion;
    try {
      Response response = call.response();
      completion = () -> result.complete(response);
    } catch (Throwable e) {
      completion = () -> result.completeExceptionally(e);
    }
    // The program's callbacks may block, also for another call, so they get threads of their own.
    if (!threads.tasks.tryExecuteNow(completion)) {
      completion.run();
    }
  }

  /** Retries until the headers of a successful response arrive. The caller closes the stream. */
  public ResponseStream open(Request request) throws InterruptedException {
    return new Call(this, request).stream();
  }

  /** Returns the route that a request tries first. */
  Route routeFor(Request request) {
    boolean isRenewal = request.purpose == Sockets.Purpose.RENEWAL;
    Route usual = isRenewal ? routes.forRenewal() : routes.current();
    return request.needsLeader() ? leader.orElse(usual) : usual;
  }

  /** Leaves the node of a response, unless another call has left it already. */
  void failOver(ResponseStream response, String reason) {
    routes.failOver(response.route, reason);
  }

  /** Returns whether {@link #close} was called. */
  public boolean isClosed() {
    return closed.getCount() == 0;
  }

  void requireOpen() {
    if (isClosed()) {
      throw closedError(Outcome.NOT_APPLIED);
    }
  }

  /** Waits for this time, or until the client is closed. */
  void pause(Duration time) throws InterruptedException {
    closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  static LockstepException closedError(Outcome outcome) {
    return new LockstepException("closed", outcome, "The client is closed. Create a new one.");
  }

  /** Ends all calls but the clean-ups. */
  void stopCalls() {
    if (!isClosed()) {
      closed.countDown();
      connections.close();
    }
  }

  /** Ends all calls, and gives their clean-ups a short time. */
  @Override
  public void close() {
    close(() -> false);
  }

  void close(BooleanSupplier isUrgent) {
    stopCalls();
    cleanups.close(isUrgent);
    try {
      log.flush();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
